@import java.util.List
@import io.spillway.cloud.api.provider.TargetForm.Field
@import io.spillway.cloud.api.provider.TargetForm.Input
@param List<Field> fields
@param boolean alternative = false
@for(var field : fields)
!{var input = field.input();}
!{var pattern = input == Input.PATH ? "/.*" : input == Input.REQUIRED ? ".*\\S.*" : null;}
<label class="${fields.size() == 1 ? "full" : null}">${field.label()}
@if(field.choices().isEmpty())
<input name="${field.name()}" type="${input == Input.SECRET ? "password" : input == Input.URL ? "url" : null}" required="${!alternative && input != Input.OPTIONAL && input != Input.URL}" pattern="${pattern}" autocomplete="${input == Input.SECRET ? "new-password" : "off"}" spellcheck="false" placeholder="${field.placeholder()}">
@else
<select name="${field.name()}">@for(var choice : field.choices())@if(choice.value().isEmpty())<option value="">${choice.label()}</option>@else<option value="${choice.value()}">${choice.label()}</option>@endif@endfor</select>
@endif
@if(!field.hint().isEmpty())<small>${field.hint()}</small>@endif
</label>
@endfor
