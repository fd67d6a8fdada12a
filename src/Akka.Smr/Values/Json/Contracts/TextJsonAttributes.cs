using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;
using TextJson = System.Text.Json.Serialization;

namespace Akka.Smr.Values.Json.Contracts;

/// <summary>
/// Applies the attributes of System.Text.Json that select what is stored, in <see cref="PayloadFormatVersion.Fourth"/>. Json.NET's own
/// attributes take precedence. Names and converters are only reported, because nodes of earlier versions could not read their output.
/// So is <c>[JsonIgnore]</c>: earlier versions stored such members, and programs use it to hide stored values from HTTP responses.
/// A type that cannot be stored without its converter is one of the <see cref="ValueObjects"/>.
/// </summary>
internal static class TextJsonAttributes
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<ActorSystem, ConcurrentDictionary<string, bool>> Reported = [];

    /// <summary>Returns the fields and properties with <c>[JsonInclude]</c>, including those of base classes.</summary>
    public static IEnumerable<MemberInfo> IncludedMembersOf(Type? type) => type is null
        ? []
        : type.GetFields(Declared).Concat<MemberInfo>(type.GetProperties(Declared))
            .Where(static member => member.IsDefined(typeof(TextJson.JsonIncludeAttribute))).Concat(IncludedMembersOf(type.BaseType));

    /// <summary>Returns the constructor with <c>[JsonConstructor]</c>, or null.</summary>
    public static ConstructorInfo? ConstructorOf(Type type) =>
        Array.Find(type.GetConstructors(Declared), static one => one.IsDefined(typeof(TextJson.JsonConstructorAttribute)));

    /// <summary>Returns true if a type or member has <c>[JsonConverter]</c>.</summary>
    public static bool HasConverter(MemberInfo? declared) => declared?.IsDefined(typeof(TextJson.JsonConverterAttribute)) == true;

    /// <summary>Returns true if a member has this name in its <c>[JsonPropertyName]</c>.</summary>
    public static bool Names(JsonProperty member, string name) =>
        string.Equals(Find<TextJson.JsonPropertyNameAttribute>(member)?.Name, name, StringComparison.OrdinalIgnoreCase);

    /// <summary>Applies <c>[JsonInclude]</c> and <c>[JsonRequired]</c>.</summary>
    public static void Apply(JsonProperty property, MemberInfo member)
    {
        if (!property.Readable && member.IsDefined(typeof(TextJson.JsonIncludeAttribute)) && member is not PropertyInfo { CanRead: false })
        {
            property.Readable = true;
            property.ValueProvider = new IncludedValue(property.ValueProvider!);
        }

        if (member.IsDefined(typeof(TextJson.JsonRequiredAttribute)) && !property.IsRequiredSpecified
            && property is { NullValueHandling: null, DefaultValueHandling: null })
            property.Required = Required.AllowNull;
    }

    /// <summary>Warns about the attributes that have no effect on how a type is stored.</summary>
    public static void ReportUnsupported(JsonObjectContract contract, Type type, ActorSystem system)
    {
        if (contract.Converter is not null || ValueObjects.NeedsConverter(contract))
            return;
        List<string> unsupported =
            HasConverter(type) && !type.IsDefined(typeof(JsonObjectAttribute)) ? [$"[JsonConverter] on {type.Name}"] : [];
        foreach (var member in contract.Properties.Where(static member => !member.Ignored))
        {
            if (IsIgnored(member))
            {
                Warn(
                    system,
                    $"{type}.{member.UnderlyingName} is sent and stored, although it has System.Text.Json's [JsonIgnore]. If that is "
                    + "intended, add [Newtonsoft.Json.JsonProperty]. Otherwise add [Newtonsoft.Json.JsonIgnore], and put "
                    + $"[DroppedMember(\"{member.PropertyName}\")] on the type to discard the stored values.");
            }

            // Names are read without regard to case, and enums are stored by name anyway.
            if (Find<TextJson.JsonPropertyNameAttribute>(member) is { } named && !member.HasMemberAttribute
                && contract.Properties.GetClosestMatchProperty(named.Name) != member)
                unsupported.Add($"[JsonPropertyName] on {member.UnderlyingName}");
            if (Find<TextJson.JsonConverterAttribute>(member) is not null && Find<JsonConverterAttribute>(member) is null
                && !member.HasMemberAttribute && !EnumConverter.Instance.CanConvert(member.PropertyType!))
                unsupported.Add($"[JsonConverter] on {member.UnderlyingName}");
        }

        if (unsupported.Count > 0)
        {
            Warn(
                system,
                $"These attributes of System.Text.Json do not apply when {type} is stored: {string.Join(", ", unsupported)}. The members "
                + "are stored unconverted, under their own names. To change that, use [FormerName] or a converter of Newtonsoft.Json.");
        }
    }

    private static bool IsIgnored(JsonProperty member) =>
        Find<TextJson.JsonIgnoreAttribute>(member)?.Condition
            is TextJson.JsonIgnoreCondition.Always or TextJson.JsonIgnoreCondition.WhenWriting
        && !member.HasMemberAttribute && Find<DataMemberAttribute>(member) is null;

    private static T? Find<T>(JsonProperty member)
        where T : Attribute => member.AttributeProvider?.GetAttributes(typeof(T), inherit: true) is [T first, ..] ? first : null;

    private static void Warn(ActorSystem system, string warning)
    {
        if (Reported.GetOrCreateValue(system).TryAdd(warning, true))
            Logging.GetLogger(system, typeof(TextJsonAttributes)).Warning("{0}", warning);
    }

    /// <summary>Accesses a member that earlier versions do not store, and marks the JSON that has it.</summary>
    private sealed class IncludedValue(IValueProvider member) : IValueProvider
    {
        public object? GetValue(object target)
        {
            PayloadSession.Current.HasExtendedContent = true;
            return member.GetValue(target);
        }

        public void SetValue(object target, object? value) => member.SetValue(target, value);
    }
}
