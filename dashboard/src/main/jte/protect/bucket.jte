@import io.spillway.admin.ProtectionAnswer
@import io.spillway.admin.ProtectionAnswer.State
@import io.spillway.cluster.api.name.Shell
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@import io.spillway.dashboard.protect.ChangeChart
@import io.spillway.dashboard.protect.PastFolder
@import io.spillway.dashboard.protect.ProtectionPages
@import java.time.Duration
@import java.time.Instant
@import java.time.ZoneId
@param Visit visit
@param ProtectionAnswer bucket
@param ChangeChart chart
@param boolean selected
!{var home = ProtectionPages.link(visit, bucket.bucket()); var history = bucket.history(); var wave = bucket.wave();}
@template.layout(visit = visit, title = bucket.bucket() + ": protection", command = "spillway bucket protection " + Shell.quote(bucket.bucket()), content = @`
@if(selected && bucket.state() != State.DELETED)
@template.objects.tabs(visit = visit, bucket = bucket.bucket(), tab = "protection")
@else
<p class="path"><a href="/protection">Protection</a> /</p>
<h1 class="key">${bucket.bucket()}</h1>
@endif
@if(bucket.state() == State.DELETED)<p class="notice warn">This bucket was deleted. Browse it as of an earlier moment to restore it.</p>@endif
@if(bucket.cause() != null)<p class="notice bad key">${bucket.state() == State.UNKNOWN ? Words.capitalize(bucket.cause()) : "Protection " + Words.formatEmbeddedTimes(bucket.cause())}.</p>@endif
@if(bucket.lost().versions() > 0)<p class="notice bad">Damaged, so that a restore would not bring them: ${Words.count(bucket.lost().versions(), "version")}@if(bucket.evidence() != null) (<span class="key">${String.join(", ", bucket.evidence().lostKeys())}</span>)@endif. See <code>spillway object lost</code>.</p>@endif
@if(bucket.laterWrites() > 0)<p class="notice warn" id="later-writes">A restore stopped at the recovery point, and set aside ${Words.count(bucket.laterWrites(), "later write")}. <a href="${home}/later-writes">Take or discard them</a></p>@endif
@if(wave != null)
<p class="notice bad key" id="wave"><strong>An unusual wave:</strong> ${ChangeChart.describeChanges(wave.overwrites(), wave.deletes())} by ${wave.who()}, beginning at ${Words.formatTimeWithSeconds(wave.before())}. If it was not intended, revoke that access first. <a href="${new PastFolder(home, wave.before(), "").open("")}">Browse the bucket before the wave</a></p>
<div class="deeds"><button data-dialog="dismiss">Dismiss the wave…</button></div>
@template.part.operatorDialog(visit = visit, id = "dismiss", title = "Dismiss the wave", action = home + "/dismiss", label = "These changes were intended", look = "main", content = @`
<p>The alarm ends, and the start of the wave is forgotten. The history stays, so the bucket can still be rolled back.</p>
`)
@endif
<div id="now" hx-get="${home}?refresh&range=${chart.range()}" hx-trigger="every 10s" hx-select="#now" hx-swap="outerHTML">
<p>@template.protect.state(bucket = bucket) Losing this site now would lose: <strong>${Words.formatEmbeddedTimes(bucket.wouldLose())}</strong>.</p>
@if(bucket.assessment() != null)<p id="verdict" class="notice key ${bucket.assessment().holds() ? "good" : "warn"}"><strong>${Words.capitalize(bucket.assessment().headline())}.</strong>@for(var reason : bucket.assessment().checks().stream().map(check -> check.reason()).filter(java.util.Objects::nonNull).distinct().toList()) ${Words.capitalize(Words.formatEmbeddedTimes(reason))}.@endfor</p>@endif
@if(bucket.evidence() != null)<p class="muted" id="evidence">Evidence: ${Words.formatEmbeddedTimes(bucket.evidence().describe())}.</p>@endif
<dl class="stats">
<div><dt>Recovery point</dt>
@if(bucket.recoveryPoint() != null)<dd>${Words.formatTimeWithSeconds(bucket.recoveryPoint())}</dd>@else<dd class="muted">${bucket.state() == State.UNKNOWN ? "Unknown" : "None"}</dd>@endif
<dd class="muted">@if(bucket.target() != null)In target ${bucket.target()}@elseif(bucket.state() == State.UNPROTECTED)<a href="/protection">Protect this bucket</a>@endif</dd></div>
@if(bucket.target() != null)
<div><dt>Not yet in the target</dt><dd>${Words.size(bucket.waiting().bytes() + bucket.held().bytes())}</dd><dd class="muted">${Words.count(bucket.waiting().versions(), "version")} waiting${bucket.held().versions() == 0 ? "" : ", " + Words.count(bucket.held().versions()) + " kept here by a hold"}</dd></div>
@endif
@if(history != null)
<div><dt>History</dt><dd>${Words.size(history.kept().bytes())}</dd><dd class="muted">${Words.count(history.kept().versions(), "version")}; ${Words.size(history.local().bytes())} on local disks</dd></div>
@if(bucket.target() != null)<div><dt>History per month</dt><dd class="${history.monthlyCost() == null ? "muted" : null}">${history.monthlyCost() == null ? "Unknown" : history.monthlyCost()}</dd><dd class="muted">${history.monthlyCost() == null ? "The target has no price" : "Storage in the target"}</dd></div>@endif
@endif
</dl>
@if(history != null)@template.protect.changes(home = home, bucket = bucket, chart = chart)@endif
</div>
<section>
<h2>Browse and restore</h2>
@if(history == null || history.since() == null)
<p>This bucket has no history. If it has versioning, you can go back as far as its versions reach.</p>
@else
<p>The history reaches back to ${PastFolder.formatExactTime(history.since().plusNanos(999_999_999))}.@if(history.seconds() > 0) It keeps changes for ${Words.duration(Duration.ofSeconds(history.seconds()))}.@endif</p>
@endif
@template.protect.moment(home = home, at = wave == null ? Instant.ofEpochSecond(Instant.now().getEpochSecond()) : wave.before())
@if(history != null)
<div class="deeds"><button class="danger" data-dialog="purge">Purge the history…</button></div>
@template.part.operatorDialog(visit = visit, id = "purge", title = "Purge the history", action = home + "/purge", label = "Purge permanently", look = "main danger", content = @`
<p>All that clients overwrote or deleted before this time is destroyed. The bucket can then no longer be rolled back past it.</p>
<label class="full">Before (${ZoneId.systemDefault().getId()}) <input type="datetime-local" name="before" step="any" required></label>
`)
@endif
</section>
`)
