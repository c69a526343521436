@import io.spillway.cloud.api.provider.TargetProvider
@param String type
!{var form = TargetProvider.installed(type).orElseThrow().form();}
<input type="hidden" name="type" value="${type}">
@template.targets.fields(fields = form.credentials())
@if(!form.logins().isEmpty())<p class="muted">Fill in one of these:</p>@endif
@for(var login : form.logins())
<details open="${login.equals(form.logins().getFirst())}"><summary>${login.title()}</summary><div class="fields">
@template.targets.fields(fields = login.fields(), alternative = true)
</div></details>
@endfor
