import { Markup } from "../../../../core/base/markup";

/** The HTML report's styles. A test checks that the contrast is at least 4.5:1 for text and 3:1 for bars. */
export const stylesheet = new Markup(`
:root { color-scheme: light dark; --ground: #ffffff; --text: #1b1f24; --quiet: #57606a; --line: #d0d7de; --soft: #f6f8fa;
  --good: #116329; --good-soft: #dafbe1; --bad: #a40e26; --bad-soft: #ffebe9; --warn: #7a4100; --warn-soft: #fff1d6;
  --link: #0550ae; --images: #5f7f5a; --create: #7c8aa0; --ready: #b07d00; --test: #2f6fdb; --destroy: #a06fc0; }
@media (prefers-color-scheme: dark) { :root { --ground: #0d1117; --text: #e6edf3; --quiet: #9aa4af; --line: #3d444d; --soft: #161b22;
  --good: #5bd174; --good-soft: #12301c; --bad: #ff958c; --bad-soft: #3f1518; --warn: #ecb64f; --warn-soft: #372710;
  --link: #79b8ff; --images: #7fa07a; --create: #7d8a9e; --ready: #c99a1f; --test: #4c8bf0; --destroy: #8a73b3; } }
* { box-sizing: border-box; }
body { margin: 0 auto; max-width: 80rem; padding: 1.5rem; background: var(--ground); color: var(--text);
  font: 1rem/1.5 system-ui, sans-serif; overflow-wrap: anywhere; }
h1 { font-size: 1.1rem; margin: 0; color: var(--quiet); font-weight: 600; } h2 { font-size: 1.25rem; margin: 2.5rem 0 .75rem; }
h3 { font-size: 1rem; margin: 1rem 0 .5rem; } h4 { font-size: .85rem; margin: 1rem 0 .25rem; color: var(--quiet); }
a { color: var(--link); } small { color: var(--quiet); font-weight: 400; white-space: nowrap; }
:focus-visible { outline: 3px solid var(--link); outline-offset: 2px; }
.skip { position: absolute; left: -100rem; } .skip:focus { position: static; }
.spoken { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); white-space: nowrap; }
.scroll { overflow-x: auto; }

.verdict { font-size: 2rem; line-height: 1.2; font-weight: 700; margin: .25rem 0 .75rem; }
.good { color: var(--good); } .doubtful { color: var(--warn); } .bad { color: var(--bad); }
.shares { display: block; width: 100%; height: .5rem; border-radius: .25rem; background: var(--soft); }
.about, footer { color: var(--quiet); margin: .5rem 0; } footer { margin-top: 3rem; }
.remark { border-left: .25rem solid var(--line); padding: .25rem .75rem; margin: .5rem 0; background: var(--soft); }
.simulated { border-color: var(--warn); }
ul { padding-left: 1.25rem; } ul.counts, ul.legend, ul.tiles, ol.timeline { list-style: none; padding: 0; margin: .75rem 0; }
ul.counts, ul.legend { display: flex; flex-wrap: wrap; gap: .4rem 1rem; }
ul.counts li { padding: .1rem .7rem; border-radius: 1rem; }

.v-passed { --ink: var(--good); --paper: var(--good-soft); }
.v-failed, .v-not-ready, .v-error { --ink: var(--bad); --paper: var(--bad-soft); }
.v-flaky, .v-untested, .v-unverified, .v-interrupted { --ink: var(--warn); --paper: var(--warn-soft); }
.v-refused, .v-skipped { --ink: var(--quiet); --paper: var(--soft); }
rect[class^="v-"] { fill: var(--ink); } .word { color: var(--ink); font-weight: 600; white-space: nowrap; }
.counts li, .grid td, .tiles a { background: var(--paper); color: var(--ink); }
.grid td a, .tiles a { display: block; text-decoration: none; } .grid td a:hover .word, .tiles a:hover .word { text-decoration: underline; }
.grids { display: flex; flex-wrap: wrap; gap: .5rem 2.5rem; } .grids > div { min-width: 0; max-width: 100%; }
.grid { border-collapse: separate; border-spacing: .25rem; } .grids .scroll { margin: -.25rem; }
.grid th, .grid td { padding: 0; text-align: left; } .grid th, .grid thead td, .grid td.none { padding: .4rem .7rem; }
.grid thead td { background: none; color: var(--quiet); font-size: .85rem; vertical-align: bottom; }
.grid tbody th { position: sticky; left: 0; background: var(--ground); }
.grid td { border-radius: .35rem; min-width: 6.5rem; } .grid td a { padding: .4rem .7rem; border-radius: .35rem; }
.grid td.none { color: var(--quiet); font-size: .85rem; } .grid small { display: block; }
.tiles { display: grid; grid-template-columns: repeat(auto-fill, minmax(10.5rem, 1fr)); gap: .5rem; }
.tiles a { height: 100%; padding: .6rem .8rem; border-radius: .35rem; } .tiles .word { white-space: normal; } .tiles strong { display: block; color: var(--text); }

.legend li { display: flex; align-items: center; gap: .4rem; font-size: .85rem; color: var(--quiet); }
.swatch { width: .8rem; height: .8rem; border-radius: .2rem; }
.p-images { background: var(--images); fill: var(--images); } .p-create { background: var(--create); fill: var(--create); } .p-ready { background: var(--ready); fill: var(--ready); }
.p-turn { background: var(--quiet); fill: var(--quiet); } rect.p-turn { transform: translateY(40%) scaleY(.2); } .swatch.p-turn { height: .2rem; }
.p-test { background: var(--test); fill: var(--test); } .p-destroy { background: var(--destroy); fill: var(--destroy); }
.timeline li { display: grid; grid-template-columns: minmax(8rem, 18rem) 1fr 5.5rem; gap: 0 1rem; align-items: center; padding: .15rem 0; position: relative; }
.timeline a { color: inherit; text-decoration: none; } .timeline a:hover { text-decoration: underline; } .timeline a [class^="v-"] { color: var(--ink); }
.timeline .time { text-align: right; color: var(--quiet); font-size: .85rem; white-space: nowrap; }
.bar { grid-column: 2; display: block; width: 100%; height: 1.25rem; background: var(--soft); border-radius: .2rem; }
.tick { fill: var(--line); } .scale .bar { background: none; overflow: visible; } .bar text { fill: var(--quiet); font-size: .75rem; }

.p-fault { background: var(--bad); fill: var(--bad); stroke: var(--ground); }
.drill { margin: .75rem 0; } .drill h3 { display: inline; font-weight: 400; } .drill .body { padding: 0; } .drill .timeline { margin: 0; font-size: .9rem; }
.s-fault { --ink: var(--ground); --paper: var(--bad); } .s-up { --ink: var(--good); --paper: var(--good-soft); } .s-idle { --ink: var(--quiet); --paper: var(--ground); }
.s-away { --ink: var(--warn); --paper: var(--warn-soft); } .s-lost { --ink: var(--bad); --paper: var(--bad-soft); }
.bar svg rect { fill: var(--paper); stroke: var(--ink); } .bar .s-fault rect { stroke: none; } .bar svg text { fill: var(--ink); }
ul.claims { list-style: none; padding: 0; margin: .25rem 0; } .claims li { display: grid; grid-template-columns: 7.5rem 1fr; margin: .3rem 0; }
.seen { display: block; color: var(--quiet); font-size: .9rem; } .claims .seen { white-space: pre-wrap; } .claims .v-failed .seen { color: var(--bad); font-size: 1rem; }

details.cell { border: 1px solid var(--line); border-left: .35rem solid var(--ink); border-radius: .4rem; margin: .6rem 0; } details.v-passed { margin: .25rem 0; }
details.cell:has(:target) { outline: 2px solid var(--ink); }
summary { cursor: pointer; } .cell > summary { padding: .6rem .9rem; } .cell h3 { display: inline; font-weight: 400; } .cell h3 .word { margin-right: .4rem; }
.short { display: block; color: var(--quiet); font-size: .9rem; } [open] > summary .short { display: none; }
.body { padding: 0 .9rem .5rem; scroll-margin-top: 4rem; }
pre { background: var(--soft); border-radius: .4rem; padding: .6rem .75rem; margin: .25rem 0; overflow: auto; max-height: 24rem;
  font: .8rem/1.5 ui-monospace, monospace; white-space: pre-wrap; }
.tail { display: flex; flex-direction: column-reverse; max-height: 24rem; overflow: auto; } .tail pre { max-height: none; flex: none; }
.reason pre { background: var(--paper); color: var(--ink); font-size: .9rem; }
.cause { border-left: .25rem solid var(--link); padding: .1rem .75rem; } .cause strong { display: block; font-size: .85rem; color: var(--quiet); }
.message { margin: .25rem 0; white-space: pre-wrap; } .log, .more { margin: .4rem 0; } .log summary, .more summary { font-size: .9rem; color: var(--link); }
.back { text-align: right; font-size: .85rem; margin: .25rem 0; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: .1rem 1rem; margin: .25rem 0; } dd { margin: 0; }
.events { border-collapse: collapse; font-size: .85rem; } .events th, .events td { padding: .2rem .8rem .2rem 0; text-align: left; vertical-align: top; }
.events td:first-child { white-space: nowrap; } .files { margin: .25rem 0; }

.tested { display: grid; grid-template-columns: repeat(auto-fill, minmax(min(100%, 39rem), 1fr)); gap: 0 1.5rem; } .tested pre { overflow-wrap: anywhere; }
.steps .case { margin: .5rem 0 .15rem; padding: .25rem .75rem 0; border-top: 1px dashed var(--line); font-size: .85rem; } .case .bad { color: var(--bad); }
.difference summary { cursor: pointer; font-size: .9rem; } .difference p + h4 { margin-top: .6rem; }
.difference ul { margin: .25rem 0; padding-left: 1.25rem; }
.difference { border-left: .25rem solid var(--line); background: var(--soft); border-radius: 0 .4rem .4rem 0; padding: .5rem .75rem; margin: .75rem 0; }
.difference.found { border-color: var(--warn); background: var(--warn-soft); } .difference.found h4, .difference.found a { color: var(--warn); }
.difference h4, .difference p { margin: .1rem 0; } .difference h4::first-letter { text-transform: uppercase; }
.difference a { font-size: .85rem; white-space: nowrap; } .difference .also { font-size: .9rem; } .incomplete { border-color: var(--warn); font-size: .9rem; }
.exchange { --columns: repeat(2, minmax(0, 1fr)); --clock: 4.25rem; border: 1px solid var(--line); border-radius: .4rem; margin: .25rem 0 .75rem; font-size: .85rem; }
.exchange.alone { --columns: minmax(0, 1fr); max-width: 48rem; }
.ends, .step > summary, .contents { display: grid; grid-template-columns: var(--columns); column-gap: .5rem; padding-right: 1rem; }
.half { display: grid; grid-template-columns: var(--clock) minmax(0, 1fr); position: relative; }
.ends { position: sticky; top: 0; z-index: 1; padding-block: .4rem; background: var(--soft); border-bottom: 1px solid var(--line); border-radius: .4rem .4rem 0 0; }
.end { display: flex; justify-content: space-between; align-items: baseline; gap: .5rem; margin: 0 -.6rem; text-align: center; }
.step > summary { list-style: none; scroll-margin: 30vh 0; outline-offset: -3px; } .step > summary::-webkit-details-marker { display: none; }
.step > summary:hover, .step[open] > summary { background: var(--soft); }
.step time { align-self: end; padding-right: .6rem; text-align: right; color: var(--quiet); font-size: .75rem; font-variant-numeric: tabular-nums; white-space: nowrap; }
.lane { --wire: var(--quiet); position: relative; display: flex; gap: .5rem; align-items: baseline; justify-content: space-between; min-height: 1.85rem; padding: .15rem .8rem .4rem; border-inline: 2px solid var(--line); color: var(--quiet); }
.lane.sent { --wire: var(--link); } .lane.good { --wire: var(--good); } .lane.bad { --wire: var(--bad); } .lane.routine { --wire: var(--create); }
.label { overflow: hidden; } .label b { color: var(--text); font-weight: 600; margin-right: .2rem; }
.good .label b, .bad .label b { color: var(--wire); } .routine .label b { color: inherit; font-weight: 400; }
.lane.event, .lane.response { flex-direction: row-reverse; }
.lane:has(.label)::before { content: ""; position: absolute; inset: auto 0 .3rem; border-top: 1px solid var(--wire); } .lane.response:has(.label)::before { border-top-style: dashed; }
.lane:has(.label)::after { content: ""; position: absolute; left: 0; bottom: calc(.3rem - 3.5px); border: 4px solid transparent; border-left: 0; border-right: 8px solid var(--wire); }
.lane.sent:has(.label)::after { left: auto; right: 0; scale: -1; }
.lane.lost { --wire: var(--bad); background: var(--bad-soft); } .lost b { text-decoration: line-through; } .lost strong { color: var(--bad); text-transform: uppercase; margin-right: .3rem; }
.lane.lost:has(.label)::before { left: 30%; border-top-style: dotted; } .lane.lost.sent:has(.label)::before { left: 0; right: 30%; }
.lane.lost:has(.label)::after { content: "✕" / ""; left: calc(30% - .6rem); bottom: -.2rem; border: 0; color: var(--bad); font: 700 1rem/1 system-ui, sans-serif; }
.lane.lost.sent:has(.label)::after { left: auto; right: calc(30% - .6rem); }
.fault { margin: .25rem 0; padding: .3rem .75rem; background: var(--bad); color: var(--ground); } .fault b { margin-right: .5rem; } .paired .fault { width: calc(50% - .75rem); }
.step.first > summary, .step.marked > summary { box-shadow: inset .25rem 0 var(--warn); } .step.first > summary { background: var(--warn-soft); }
.caption { grid-column: 1 / -1; padding: .2rem .75rem 0; color: var(--warn); font-size: .75rem; font-weight: 700; }
.contents { padding: .25rem .5rem .5rem; background: var(--soft); border-bottom: 1px solid var(--line); } .contents p { margin: .25rem; color: var(--quiet); font-size: .75rem; }
.contents pre { max-height: none; background: var(--ground); font-size: .75rem; } .contents .head { color: var(--quiet); } mark { background: var(--warn-soft); color: var(--warn); font-weight: 700; }
.fold > summary, .gap, .search { margin: 0; padding: .3rem .75rem; } .fold > summary { background: var(--soft); color: var(--link); outline-offset: -3px; scroll-margin-top: 3rem; }
.fold > summary small { margin: 0 .5rem; } .fold .fold > summary { padding-left: 1.75rem; border-top: 1px solid var(--line); }
.gap { color: var(--warn); border-block: 1px dashed var(--warn); } .search { color: var(--quiet); border-bottom: 1px solid var(--line); }
.search input { font: inherit; width: 16rem; max-width: 100%; margin: 0 .5rem; padding: .15rem .5rem; color: var(--text); background: var(--ground); border: 1px solid var(--create); border-radius: .3rem; }

@media (max-width: 60rem) { .exchange { --clock: 3.6rem; font-size: .8rem; } .step time { font-size: .7rem; padding-right: .3rem; } .paired .end span small { display: none; } }
@media (max-width: 40rem) { .paired { --clock: .9rem; margin-inline: -.7rem; font-size: .75rem; } .paired time { visibility: hidden; }
  .paired .end { flex-wrap: wrap; gap: 0; margin: 0; } .paired .end > span { order: -1; width: 100%; }
  .lane { flex-wrap: wrap; align-content: end; gap: 0 .5rem; padding: .15rem .3rem .5rem; } .label b { display: inline-block; max-width: 100%; margin: 0; }
  .label { display: -webkit-box; -webkit-box-orient: vertical; -webkit-line-clamp: 3; } :is(.first, .marked) .label { display: block; } }
@media (max-width: 48rem) { body { padding: 1rem; } .verdict { font-size: 1.6rem; }
  .tiles { grid-template-columns: repeat(auto-fill, minmax(10rem, 1fr)); }
  .grid td { min-width: 5.5rem; } .grid th, .grid thead td, .grid td a, .grid td.none { padding: .35rem .5rem; font-size: .9rem; }
  .timeline li { grid-template-columns: 1fr auto; padding: .3rem 0; } .bar { grid-column: 1 / -1; grid-row: 2; height: .9rem; } }
@media print { .scroll, .tail, pre { overflow: visible; max-height: none; } }
`);
