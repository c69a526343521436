@import io.spillway.admin.PolicyAnswer
@import io.spillway.dashboard.policy.PolicyPages
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.WorkPage.Work
@import io.spillway.dashboard.Words
@param Visit visit
@param Work work
@template.layout(visit = visit, title = "Activity", command = "spillway status", content = @`
<div id="now" hx-get="/work?refresh" hx-trigger="news, every ${work.isTransferring() ? 2 : 30}s" hx-select="#now" hx-swap="outerHTML">
<h1>Activity</h1>
<p>${work.headline()}</p>
@for(var target : work.status().targets())
      @if(target.movedToday() > 0)<p>Moved to ${target.target()} today: ${Words.count(target.movedToday(), "object")}, ${Words.size(target.bytesToday())}.</p>@endif
    @endfor
    @template.part.alarms(alarms = work.obstacles())
@if(!work.jobs().isEmpty())
        <section id="jobs">
            <div class="title"><h2>Jobs under way</h2><p><a href="/jobs">All jobs</a></p></div>
            <table data-plain>
                <thead><tr><th scope="col">Job</th><th scope="col">Progress</th></tr></thead>
                <tbody>
                @for(var job : work.jobs())
                    <tr><td class="key"><strong>${Words.capitalize(job.kind())}</strong> ${job.title()}</td><td>${Words.capitalize(job.outcome())}<br><small>${job.problem() == null ? job.progress() : Words.formatEmbeddedTimes(job.problem())}</small></td></tr>
                @endfor
                </tbody>
            </table>
        </section>
    @endif
    @template.part.activity(transfers = work.transfers())
@if(!work.moves().isEmpty())
<section>
<h2>Moves</h2>
<table>
<thead><tr><th scope="col">Rule</th><th scope="col" class="wide">Action</th><th scope="col">Progress</th><th scope="col" class="n">Objects</th></tr></thead>
<tbody>
@for(var moves : work.moves())
<tr><td>${moves.rule().rule()}<br><small><a href="/policies/${moves.policy()}">${moves.policy()}</a></small></td><td class="wide">${moves.rule().action()}</td><td><progress value="${moves.done()}" max="${moves.all()}" aria-label="${"Moves of rule " + moves.rule().rule()}"></progress></td><td class="n">${Words.count(moves.done())} of ${Words.count(moves.all())}</td></tr>
@endfor
</tbody>
</table>
</section>
@endif
<section>
<h2>Policies</h2>
@if(work.policies().isEmpty())
<p>No policy yet: nothing moves by itself. <a href="/editor">Write the first one</a></p>
@else
<table>
<thead><tr><th scope="col">Policy</th><th scope="col">Last run</th><th scope="col">Found</th><th scope="col">Runs next</th><th scope="col" class="wide"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var policy : work.policies())
<tr><td><a href="/policies/${policy.policy()}">${policy.policy()}</a></td><td>@if(policy.last() == null)none yet@else@template.part.time(at = policy.last().asked()), ${policy.last().state().label()}@endif</td><td>@if(policy.last() != null)${PolicyPages.describeRunResult(policy.last())}@endif</td><td>@if(policy.state() == PolicyAnswer.State.IN_FORCE)@template.part.time(at = policy.next())@else${policy.state().toString()}@endif</td><td class="wide">@if(visit.hasRole("author"))<button class="quiet" hx-post="/policies/${policy.policy()}/${policy.state() == PolicyAnswer.State.PAUSED ? "resume" : "pause"}" hx-target="#answer">${policy.state() == PolicyAnswer.State.PAUSED ? "Resume" : "Pause"}<span class="unseen"> ${policy.policy()}</span></button>@endif</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
<section>
<h2>Metadata backups</h2>
@if(work.status().targets().isEmpty())
<p>There is no target to back up to. <a href="/targets/new">Add one</a></p>
@else
<table>
<thead><tr><th scope="col">Target</th><th scope="col">Last</th><th scope="col">Next</th><th scope="col">Last result</th></tr></thead>
<tbody>
@for(var target : work.status().targets())
<tr><td>${target.target()}</td><td>@template.part.time(at = target.lastBackup())</td><td>@template.part.time(at = target.nextBackup())</td><td>@for(var backup : work.backups().stream().filter(one -> one.target().equals(target.target())).limit(1).toList())${backup.state().label()}: ${Words.count(backup.sent(), "bucket")} sent, ${Words.count(backup.unchanged())} unchanged, ${Words.size(backup.bytes())}@if(backup.problem() != null). <span class="alarm">${backup.problem()}</span>@endif@else${target.lastBackup() == null ? "none yet" : "no recent full backup; moves back up their own buckets"}@endfor</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
</div>
<div class="answer" id="answer" aria-live="polite"></div>
`)
