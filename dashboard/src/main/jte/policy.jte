@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.PolicyPages
@import io.spillway.dashboard.PolicyPages.InForce
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param InForce inForce
!{var policy = inForce.policy();}
@template.layout(visit = visit, title = policy.policy(), command = "spillway policy show " + Shell.quote(policy.policy()), content = @`
<p class="path"><a href="/policies">Policies</a> /</p>
<div class="title"><h1>${policy.policy()}</h1><p>version ${policy.version()}, ${policy.state()}, since @template.part.time(at = policy.since())</p></div>
<dl class="facts">
<div><dt>Account</dt><dd>${policy.account()}</dd></div>
<div><dt>Buckets</dt><dd>${Words.list(policy.containers())}</dd></div>
<div><dt>Runs</dt><dd>${policy.runs()}</dd></div>
<div><dt>Moves begin</dt><dd>${policy.window()}</dd></div>
<div><dt>Runs next</dt><dd>@template.part.time(at = policy.next())</dd></div>
</dl>
<div class="deeds">
<a class="button main" href="/editor?policy=${policy.policy()}">Edit</a>
<form hx-post="/policies/${policy.policy()}/run" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "author", label = "Run it now")</form>
@if(policy.state().equals("paused"))
<form hx-post="/policies/${policy.policy()}/resume" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "author", label = "Resume")</form>
@else
<form hx-post="/policies/${policy.policy()}/pause" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "author", label = "Pause")</form>
@endif
<form hx-post="/policies/${policy.policy()}/end" hx-target="next .answer" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "author", label = "Remove…")</form>
</div>
<div class="answer" id="plan" aria-live="polite"></div>
<section>
<h2>Text</h2>
<pre class="listing" tabindex="0">@for(var line : inForce.lines())<span>${line}
</span>@endfor</pre>
</section>
<section>
<h2>Last runs</h2>
@if(inForce.runs().isEmpty())
<p>It has not run yet.</p>
@else
<table>
<thead><tr><th scope="col" class="n">Run</th><th scope="col">At</th><th scope="col" class="wide">Started by</th><th scope="col">State</th><th scope="col">Found</th></tr></thead>
<tbody>
@for(var run : inForce.runs())
<tr><td class="n">${run.run()}</td><td>@template.part.time(at = run.asked())</td><td class="wide">${run.by()}</td><td>${run.state()}</td><td>${PolicyPages.found(run)}</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
@if(inForce.versions().size() > 1)
<section>
<h2>Versions</h2>
<table>
<thead><tr><th scope="col" class="n">Version</th><th scope="col">Applied</th><th scope="col">Text</th></tr></thead>
<tbody>
@for(var version : inForce.versions())
<tr><td class="n">${version.version()}</td><td>@template.part.time(at = version.since())</td><td>@if(version.version() == policy.version())in force@else<a href="/editor?policy=${policy.policy()}&version=${version.version()}">View or roll back</a>@endif</td></tr>
@endfor
</tbody>
</table>
</section>
@endif
`)
