@import io.spillway.dashboard.policy.PolicyPages
@import io.spillway.dashboard.policy.PolicyPages.Policies
@import io.spillway.dashboard.policy.RuleTemplate
@import io.spillway.admin.AdminClient
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param Policies policies
@template.layout(visit = visit, title = "Policies", command = "spillway policy list", live = true, content = @`
<div class="title"><h1>Policies</h1><a class="button main" href="/editor">Write a policy</a></div>
@if(policies.policies().isEmpty())
<section class="empty">@template.part.icon(name = "policy")
<h2>No policies yet</h2>
<p>A policy decides which objects move to a target or expire, and when. Choose a template below.</p>
</section>
@else
<table>
<thead><tr><th scope="col">Policy</th><th scope="col">State</th><th scope="col" class="wide">Buckets</th><th scope="col" class="wide">Last run</th><th scope="col">Next run</th></tr></thead>
<tbody>
@for(var policy : policies.policies())
<tr><td><a href="/policies/${policy.policy()}">${policy.policy()}</a></td><td>@template.policy.state(state = policy.state())</td><td class="wide">${Words.list(policy.containers())}</td><td class="wide">@if(policy.last() == null)none yet@else@template.part.time(at = policy.last().asked()), ${PolicyPages.describeRunResult(policy.last())}@endif</td><td>@template.part.time(at = policy.next())</td></tr>
@endfor
</tbody>
</table>
@endif
<section>
<div class="title"><h2>Templates</h2><p>You see the effect and the cost before you apply.</p></div>
<div class="templates">
@for(var rule : RuleTemplate.ALL)
<a href="/editor?template=${AdminClient.encode(rule.name())}"><strong>${Words.capitalize(rule.name())}</strong>@if(rule.deletes()) <span class="badge bad">Deletes</span>@endif<p>${rule.description()}</p></a>
@endfor
</div>
</section>
@if(!policies.lifecycles().isEmpty())
<section>
<h2>S3 lifecycle rules</h2>
<table>
<thead><tr><th scope="col">Bucket</th><th scope="col" class="wide">Account</th><th scope="col" class="n">Rules</th><th scope="col">Next run</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var lifecycle : policies.lifecycles())
<tr><td><a href="/objects/${lifecycle.bucket()}">${lifecycle.bucket()}</a></td><td class="wide">${lifecycle.account()}</td><td class="n">${lifecycle.rules().size()}</td><td>@if(lifecycle.paused() == null)@template.part.time(at = lifecycle.next())@else paused since @template.part.time(at = lifecycle.paused())@endif</td><td><form hx-post="/policies/lifecycles/${lifecycle.bucket()}/${lifecycle.paused() == null ? "pause" : "resume"}" hx-target="#lifecycles">@template.part.deed(visit = visit, needs = "author", label = lifecycle.paused() == null ? "Pause" : "Resume")</form></td></tr>
@endfor
</tbody>
</table>
<div class="answer" id="lifecycles" aria-live="polite"></div>
</section>
@endif
`)
