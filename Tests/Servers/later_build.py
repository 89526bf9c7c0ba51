#!/usr/bin/env python3
"""Makes, from an existing build, one that calls itself a later version and knows one more level.

    later_build.py .build .build/later

Two files differ: only their modules are compiled, and the programs are linked again. That takes a
minute, a whole build many. `cluster_backup.py --later` runs the result.
"""

import json
import os
import pathlib
import re
import subprocess
import sys

CHANGES = {
    'Inventory': ('DerivationRules.swift', r'(ClosedRange<UInt32> = 1\.\.\.)(\d+)', r'\1(\2 + 1)'),
    'Control': ('PipamVersion.swift', r'(text = )"[^"]*"', r'\1"9.0.0"')}
# Options of the build's compiler calls that are dropped, with the number of words after each.
DROPPED = {
    '-output-file-map': 1, '-emit-module-path': 1, '-emit-objc-header-path': 1,
    '-index-store-path': 1, '-emit-module': 0, '-emit-objc-header': 0, '-emit-dependencies': 0,
    '-serialize-diagnostics': 0, '-incremental': 0, '-enable-batch-mode': 0,
    '-parseable-output': 0, '-c': 0}


def arguments(plan, name):
    """The words with which the build calls the compiler."""
    start = plan.index('  "C.{0}":\n'.format(name))
    return json.loads(re.search(r'^    args: (.*)$', plan[start:], re.MULTILINE)[1])


def kept(words):
    """The words without the options to drop."""
    words = iter(words)
    for word in words:
        if word in DROPPED:
            for _ in range(DROPPED[word]):
                next(words)
        else:
            yield word


def compile_module(plan, platform, module, into):
    """Compiles a module, with its file changed, into one object."""
    name, pattern, value = CHANGES[module]
    words = list(kept(arguments(plan, '{0}-{1}-debug.module'.format(module, platform))))
    sources = next(word for word in words if word.startswith('@'))
    files = [line.strip().strip("'") for line in open(sources[1:])]
    original = next(file for file in files if file.endswith('/' + name))
    changed, count = re.subn(pattern, value, pathlib.Path(original).read_text())
    if count != 1:
        sys.exit('{0}: nothing to change'.format(original))
    (into / name).write_text(changed)
    files[files.index(original)] = str(into / name)
    words = [word for word in words if word != sources]
    subprocess.run(
        words + files + ['-wmo', '-emit-object', '-o', str(into / (module + '.o'))], check=True)


def link(plan, platform, program, into):
    """Links a program with the new objects in place of the old ones."""
    words = arguments(plan, '{0}-{1}-debug.exe'.format(program, platform))
    objects = next(word for word in words if word.startswith('@'))
    lines = [line.strip() for line in open(objects[1:])]
    lines = [line for line in lines
             if not any('/{0}.build/'.format(name) in line for name in CHANGES)]
    listed = into / (program + '.objects')
    listed.write_text('\n'.join(lines + [str(into / (name + '.o')) for name in CHANGES]) + '\n')
    words[words.index(objects)] = '@' + str(listed)
    words[words.index('-o') + 1] = str(into / program)
    subprocess.run(words, check=True)


def main():
    """Makes both programs."""
    build, into = (pathlib.Path(os.path.abspath(word)) for word in sys.argv[1:])
    into.mkdir(exist_ok=True)
    plan = (build / 'debug.yaml').read_text()
    platform = re.search(r'"C\.Inventory-(\S+)-debug\.module"', plan)[1]
    for module in CHANGES:
        compile_module(plan, platform, module, into)
    for program in ('pipam', 'pipamctl'):
        link(plan, platform, program, into)


if __name__ == '__main__':
    main()
