@import io.spillway.admin.PolicyAnswer
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.policy.PolicyPages
@import io.spillway.dashboard.policy.PolicyPages.InForce
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param InForce inForce
!{var policy = inForce.policy();}
@template.layout(visit = visit, title = policy.policy(), command = "spillway policy show " + Shell.quote(policy.policy()), live = true, content = @`
<p class="path"><a href="/policies">Policies</a> /</p>
<div class="title"><h1>${policy.policy()}</h1>
<div class="deeds">
<a class="button" href="/editor?policy=${policy.policy()}">Edit</a>
<form hx-post="/policies/${policy.policy()}/run" hx-target="next .answer">@template.part.deed(visit = visit, needs = "author", label = "Run now", look = "main")</form>
@if(policy.state() == PolicyAnswer.State.PAUSED)
<form hx-post="/policies/${policy.policy()}/resume" hx-target="next .answer">@template.part.deed(visit = visit, needs = "author", label = "Resume")</form>
@else
<form hx-post="/policies/${policy.policy()}/pause" hx-target="next .answer">@template.part.deed(visit = visit, needs = "author", label = "Pause")</form>
@endif
<form hx-post="/policies/${policy.policy()}/end" hx-target="next .answer">@template.part.deed(visit = visit, needs = "author", label = "Remove…", look = "danger")</form>
</div>
</div>
<p class="muted">@template.policy.state(state = policy.state()) Version ${policy.version()}, applied @template.part.time(at = policy.since())</p>
@if(inForce.runs().isEmpty() && policy.next() != null)
<p class="notice">The first run is scheduled for ${Words.formatTime(policy.next())}. You can also start it yourself and watch the moves.</p>
@endif
<div class="answer card" id="plan" aria-live="polite"></div>
<div class="columns">
<section>
<h2>Scope and schedule</h2>
<dl class="facts">
<div><dt>Account</dt><dd>${policy.account()}</dd></div>
<div><dt>Buckets</dt><dd>${Words.list(policy.containers())}</dd></div>
<div><dt>Schedule</dt><dd>${policy.runs()}</dd></div>
<div><dt>Move window</dt><dd>${policy.window()}</dd></div>
<div><dt>Next run</dt><dd>@template.part.time(at = policy.next())</dd></div>
</dl>
</section>
<section>
<h2>Definition</h2>
<pre class="listing" tabindex="0">@for(var line : inForce.lines())<span>${line}
</span>@endfor</pre>
</section>
</div>
!{var promise = policy.promise();}
@if(promise != null)
<section>
<h2>Promised and actual</h2>
<p class="muted">The promise is counted up to ${Words.formatTime(promise.until())}.</p>
<table class="stack">
<thead><tr><th scope="col">Since it was applied</th><th scope="col" class="n">Promised</th><th scope="col" class="n">Actual</th><th scope="col" class="n">Promised in 12 months</th></tr></thead>
<tbody>
@for(var row : promise.rows())
<tr><td>${row.name()}</td><td class="n" data-name="Promised">${row.promised()}</td><td class="n" data-name="Actual">${row.actual()}</td><td class="n" data-name="In 12 months">${row.year()}</td></tr>
@endfor
</tbody>
</table>
<p>@if(promise.finishes() != null)The plan's finishing date: ${Words.formatTime(promise.finishes())}. @endif@for(var note : promise.notes())<small>${Words.capitalize(note)}.</small> @endfor</p>
</section>
@endif
<section>
<h2>Recent runs</h2>
@if(inForce.runs().isEmpty())
<p class="muted">No runs yet.</p>
@else
<table>
<thead><tr><th scope="col" class="n">Run</th><th scope="col">At</th><th scope="col" class="wide">Started by</th><th scope="col">State</th><th scope="col">Result</th></tr></thead>
<tbody>
@for(var run : inForce.runs())
<tr><td class="n">${run.run()}</td><td>@template.part.time(at = run.asked())</td><td class="wide">${run.by()}</td><td>${run.state().label()}</td><td>${PolicyPages.describeRunResult(run)}</td></tr>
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
<tr><td class="n">${version.version()}</td><td>@template.part.time(at = version.since())</td><td>@if(version.version() == policy.version())active@else<a href="/editor?policy=${policy.policy()}&version=${version.version()}">View or roll back</a>@if(visit.hasRole("author")) <button class="quiet" hx-post="/policies/${policy.policy()}/versions/${version.version()}/quote" hx-target="#way-back">Recall data…</button>@endif@endif</td></tr>
@endfor
</tbody>
</table>
<div class="answer" id="way-back" aria-live="polite"></div>
</section>
@endif
`)
