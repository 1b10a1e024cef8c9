# Writes the files of web/ as C strings, declared in src/commands/inspect/web_page.h.
#
#   cmake -DWEB=DIRECTORY -DOUTPUT=FILE -P embed.cmake

function(embed name)
  set(bytes "")
  foreach(file IN LISTS ARGN)
    file(READ ${WEB}/${file} hex HEX)
    string(APPEND bytes "${hex}")
  endforeach()
  string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${bytes}")
  string(REPLACE "\\x0a" "\\n\"\n\"" bytes "${bytes}")
  file(APPEND ${OUTPUT} "const char ${name}[] =\n\"${bytes}\";\n")
endfunction()

file(WRITE ${OUTPUT} "#include \"inspect/web_page.h\"\n")
embed(mst_web_body body.html)
embed(mst_web_style style.css)
# One script: the files share a scope, and main.js starts the page.
embed(mst_web_script dom.js names.js model.js nodes.js gangs.js search.js detail.js totals.js queues.js charts.js plan_layout.js plan.js
  accounts.js server.js main.js)
