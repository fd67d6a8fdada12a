using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Smr.Hosting.Dashboard.Api;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Access;

/// <summary>
/// Lists the fields of responses that a read-only caller sees. Numbers, flags, times and nested views are always open. Any other field is
/// closed unless it is listed, because a text can quote an exception, an id or a value of the application. Immutable.
/// </summary>
internal sealed class OpenFields
{
    /// <summary>Replaces a closed text, so that a client still sees that there is one.</summary>
    public const string Hidden = "Only operators see the details.";

    private static readonly string[] HiddenList = [Hidden];

    // A field without a function is shown as it is.
    private readonly ImmutableDictionary<(Type View, string Field), Func<object, object?>?> _fields;
    private readonly JsonSerializerOptions _options;

    private OpenFields(ImmutableDictionary<(Type View, string Field), Func<object, object?>?> fields)
    {
        _fields = fields;
        _options = new(LongChange.Options) { TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { Close } } };
    }

    public static OpenFields None { get; } = new([]);

    /// <summary>Opens fields of a view, by their names in JSON.</summary>
    public OpenFields Open<T>(params string[] fields) =>
        new(fields.Aggregate(_fields, static (all, field) => all.Add((typeof(T), field), null)));

    /// <summary>Shows another value in place of a field.</summary>
    public OpenFields Replace<T>(string field, Func<T, object?> shown) => new(_fields.Add((typeof(T), field), view => shown((T)view)));

    /// <summary>Returns a JSON response without its closed fields. Throws for any other response, which cannot be filtered.</summary>
    public IResult Filter(IResult response) => response is IValueHttpResult { Value: { } view }
        ? Results.Json(view, _options, statusCode: (response as IStatusCodeHttpResult)?.StatusCode)
        : throw new InvalidOperationException($"A route of the status must return JSON, but has returned {response.GetType()}.");

    private static bool HasNoText(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type.IsPrimitive || type.IsEnum || type == typeof(TimeSpan) || type == typeof(DateTimeOffset))
            return true;
        if (type.IsArray || type.IsAssignableTo(typeof(System.Collections.IEnumerable)))
        {
            var element = type.GetElementType() ?? (type.GenericTypeArguments is [var only] ? only : typeof(char));
            return element != typeof(byte) && element != typeof(char) && HasNoText(element);
        }

        // The fields of a nested view are filtered in turn.
        return type.Namespace?.StartsWith("Akka.Smr", StringComparison.Ordinal) == true;
    }

    private static bool IsEmpty(object? value) => value is null or "" || (value is IEnumerable<string> texts && !texts.Any());

    private void Close(JsonTypeInfo view)
    {
        foreach (var field in view.Properties)
        {
            if (field.Get is not { } read)
                continue;
            if (_fields.TryGetValue((view.Type, field.Name), out var shown))
                field.Get = shown ?? read;
            else if (field.PropertyType == typeof(string))
                field.Get = owner => IsEmpty(read(owner)) ? read(owner) : Hidden;
            else if (field.PropertyType.IsAssignableFrom(typeof(string[])) && field.PropertyType != typeof(object))
                field.Get = owner => IsEmpty(read(owner)) ? read(owner) : HiddenList;
            else if (!HasNoText(field.PropertyType))
                field.ShouldSerialize = static (_, _) => false;
        }
    }
}
