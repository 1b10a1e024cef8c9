// Command celvectors generates device selectors and prints what Kubernetes' own compiler makes of
// each: "true", "false" or "error", a tab, and the expression. tests/golden/test_cel_vectors.c
// evaluates the same lines on the same device.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand"
	"regexp"
	"strconv"
	"strings"

	resourceapi "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	draapi "k8s.io/dynamic-resource-allocation/api"
	"k8s.io/dynamic-resource-allocation/cel"
)

var device = converted("gpu.io", resourceapi.Device{
	Attributes: map[resourceapi.QualifiedName]resourceapi.DeviceAttribute{
		"model":       {StringValue: new("H100 80GB")},
		"index":       {IntValue: new(int64(3))},
		"mig":         {BoolValue: new(true)},
		"cuda":        {VersionValue: new("12.4.0-rc.1")},
		"links":       {IntValues: []int64{2, 0, 1}},
		"modes":       {StringValues: []string{"a", "ab"}},
		"pci.io/root": {StringValue: new("pci0")},
	},
	Capacity: map[resourceapi.QualifiedName]resourceapi.DeviceCapacity{
		"memory": {Value: resource.MustParse("80Gi")},
		"share":  {Value: resource.MustParse("500m")},
	},
})

// converted gives a device the form that selectors read. Kubernetes converts only whole slices.
func converted(driver string, published resourceapi.Device) cel.Device {
	in := resourceapi.ResourceSlice{
		Spec: resourceapi.ResourceSliceSpec{Driver: driver, Devices: []resourceapi.Device{published}},
	}
	var slice draapi.ResourceSlice
	if err := draapi.Convert_v1_ResourceSlice_To_api_ResourceSlice(&in, &slice, nil); err != nil {
		panic(err)
	}
	return cel.Device{
		Driver:             driver,
		LookupUniqueString: slice.LookupUniqueString,
		Attributes:         slice.Spec.Devices[0].Attributes,
		Capacity:           slice.Spec.Devices[0].Capacity,
	}
}

var hole = regexp.MustCompile(`@\w`)

// expand fills the holes of a random production. A few get the wrong type, to test the checker.
func expand(rng *rand.Rand, kind byte, depth int) string {
	choices := grammar[kind].leaves
	if depth > 0 && rng.Intn(8) > 0 && grammar[kind].inner != "" {
		choices = grammar[kind].inner
	}
	list := strings.Split(choices, ";")
	return hole.ReplaceAllStringFunc(strings.TrimSpace(list[rng.Intn(len(list))]), func(h string) string {
		wanted := h[1]
		if grammar[wanted].inner != "" && rng.Intn(40) == 0 {
			const kinds = "biudsqvISotpaaa"
			wanted = kinds[rng.Intn(len(kinds))]
		}
		return expand(rng, wanted, depth-1)
	})
}

func evaluate(expression string) (matches bool, err error) {
	// cel-go panics while it compiles an optional entry of dynamic type, as in [?dyn(1)].
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	compiler := cel.GetCompiler(cel.Features{EnableConsumableCapacity: true})
	compiled := compiler.CompileCELExpression(expression, cel.Options{DisableCostEstimation: true})
	if compiled.Error != nil {
		return false, compiled.Error
	}
	matches, _, err = compiled.DeviceMatches(context.Background(), device)
	return matches, err
}

func result(matches bool, err error) string {
	if err != nil {
		return "error"
	}
	return strconv.FormatBool(matches)
}

// openTypes finds the error of the known difference `type([]) == int`, which only muster compiles.
var openTypes = regexp.MustCompile(`'_==_' applied to '\(type\(.*dyn\)\), type\(`)

var missingKey = regexp.MustCompile(`(?s)^no such key: <(.*)>`)

// pin compares a string expression with its value. A selector returns only a bool, so the value is
// taken from the error of a failed lookup.
func pin(expression string) string {
	_, err := evaluate(`{"": true}["<" + ` + expression + ` + ">"]`)
	value := ""
	if found := missingKey.FindStringSubmatch(fmt.Sprint(err)); found != nil {
		value = found[1]
	}
	return expression + " == " + strconv.Quote(value)
}

func generate(rng *rand.Rand) string {
	depth := 1 + rng.Intn(3)
	if rng.Intn(4) == 0 {
		return pin(expand(rng, 'f', depth))
	}
	return expand(rng, 'b', depth)
}

func main() {
	count := flag.Int("count", 5000, "number of distinct expressions")
	seed := flag.Int64("seed", 1, "seed of the generator")
	flag.Parse()
	rng := rand.New(rand.NewSource(*seed))
	for seen := map[string]bool{}; len(seen) < *count; {
		expression := generate(rng)
		if seen[expression] {
			continue
		}
		if matches, err := evaluate(expression); !openTypes.MatchString(fmt.Sprint(err)) {
			seen[expression] = true
			fmt.Printf("%s\t%s\n", result(matches, err), expression)
		}
	}
}
