@import io.spillway.dashboard.PolicyPages
@import io.spillway.dashboard.PolicyPages.Policies
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Policies policies
@template.layout(visit = visit, title = "Policies", command = "spillway policy list", content = @`
@if(policies.policies().isEmpty())
<h1>No policy yet: nothing moves by itself.</h1>
<p>A policy says which objects go to which target, and when. You see what it would do before you apply it.</p>
@else
<h1>Policies</h1>
<table>
<thead><tr><th scope="col">Policy</th><th scope="col">State</th><th scope="col" class="wide">Buckets</th><th scope="col" class="wide">Last run</th><th scope="col">Runs next</th></tr></thead>
<tbody>
@for(var policy : policies.policies())
<tr><td><a href="/policies/${policy.policy()}">${policy.policy()}</a></td><td>${policy.state()}</td><td class="wide">${Words.list(policy.containers())}</td><td class="wide">@if(policy.last() == null)none yet@else@template.part.time(at = policy.last().asked()), ${PolicyPages.found(policy.last())}@endif</td><td>@template.part.time(at = policy.next())</td></tr>
@endfor
</tbody>
</table>
@endif
<p><a class="button main" href="/editor">Write a policy</a></p>
@if(!policies.lifecycles().isEmpty())
<section>
<h2>Lifecycle rules of S3 clients</h2>
<table>
<thead><tr><th scope="col">Bucket</th><th scope="col" class="wide">Account</th><th scope="col" class="n">Rules</th><th scope="col">Runs next</th><th scope="col"></th></tr></thead>
<tbody>
@for(var lifecycle : policies.lifecycles())
<tr><td><a href="/objects/${lifecycle.bucket()}">${lifecycle.bucket()}</a></td><td class="wide">${lifecycle.account()}</td><td class="n">${lifecycle.rules().size()}</td><td>@if(lifecycle.paused() == null)@template.part.time(at = lifecycle.next())@else paused since @template.part.time(at = lifecycle.paused())@endif</td><td><form hx-post="/policies/lifecycles/${lifecycle.bucket()}/${lifecycle.paused() == null ? "pause" : "resume"}" hx-target="#lifecycles" hx-disabled-elt="find button">@template.part.deed(visit = visit, needs = "author", label = lifecycle.paused() == null ? "Pause" : "Resume")</form></td></tr>
@endfor
</tbody>
</table>
<div class="answer" id="lifecycles" aria-live="polite"></div>
</section>
@endif
`)
