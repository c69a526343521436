@import java.util.List
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.policy.Draft
@param Visit visit
@param Draft draft
@param List<String> targets
@param List<String> words
@param String query
!{var active = draft.policy().orElse(null);}
@template.layout(visit = visit, title = draft.title(), command = "spillway policy apply FILE", content = @`
<p class="path"><a href="/policies">Policies</a> /@if(active != null) <a href="/policies/${active.policy()}">${active.policy()}</a> /@endif</p>
<div class="title"><h1>${draft.title()}</h1><p>@if(active != null)Version ${active.version()} is active. @endif Nothing changes until you apply.</p></div>
@if(targets.isEmpty())
<p class="notice warn">There is no target yet, so a rule that moves objects cannot be applied. <a href="/targets/new">Add a target</a></p>
@endif
@if(!draft.note().isEmpty())<p class="notice">${draft.note()}</p>@endif
@if(!draft.others().isEmpty())
<div class="notice warn"><p>This policy covers only some of the buckets. For the others, also add the rule to:</p>
<ul>@for(var other : draft.others())<li><a href="/editor?${query}&into=${other.id()}">${other.label()}</a></li>@endfor</ul></div>
@endif
<form class="editor">
    @template.part.seen(version = active == null ? null : active.text())
<div class="card">
@template.policy.sheet(text = draft.text())
<div class="words" data-words="${String.join(" ", words)}"></div>
<div id="check" aria-live="polite"></div>
<p id="words-help"><small>Ctrl+Space completes a word. You can also paste S3 lifecycle XML.</small></p>
<details class="reference"><summary>Syntax</summary>
<dl class="facts">
<div><dt>Targets</dt><dd>${targets.isEmpty() ? "none" : Words.list(targets)}</dd></div>
<div><dt>When</dt><dd><code>object.age &gt; days(30)</code>, <code>object.idle</code>, <code>object.size &gt; 64*MiB</code>, <code>object.key.startsWith("raw/")</code>, <code>object.extension == "mov"</code>, <code>tag("project") == "apollo"</code>, <code>"keep" in object.tags</code>, <code>folder(1).idle &gt; days(90)</code>, <code>object.reads(days(7)) &gt;= 3</code>, <code>now &gt;= endOfYear(object.created) + years(10)</code></dd></div>
<div><dt>Then</dt><dd><code>{ tier: NAME }</code>, <code>{ tier: NAME, keep: { local: 7d } }</code>, <code>{ tier: [NEAR, FAR] }</code>, <code>{ store: STORAGE-POLICY }</code>, <code>{ expire: {} }</code>, <code>{ hold: {} }</code>, <code>{ recall: {} }</code>, <code>{ retain: { mode: governance, until: object.created + years(7) } }</code></dd></div>
<div><dt>Runs</dt><dd><code>run: { at: "02:00", days: mon-fri }</code>, <code>run: { every: 6h }</code></dd></div>
</dl>
</details>
</div>
<div id="bill" class="card" aria-live="polite"></div>
<div id="plan" class="card" aria-live="polite"></div>
</form>
`)
