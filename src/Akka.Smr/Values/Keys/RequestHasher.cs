using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using Akka.Serialization;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Json.Converters;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Serializers;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Keys;

/// <summary>
/// Computes the <see cref="RequestFingerprint"/> of one request. It visits the members that JSON stores, under their stored names. A value
/// with a serializer or a converter of its own is hashed by its output, because only that code knows its content.
/// </summary>
/// <param name="serialization">This node's serializers.</param>
/// <param name="skipsDefaults">False to compute only <see cref="RequestFingerprint.AllMembers"/>.</param>
internal sealed class RequestHasher(Akka.Serialization.Serialization serialization, bool skipsDefaults = true)
{
    private static readonly ConcurrentDictionary<Type, (RequestFingerprint Name, bool IsUnordered)> Types = new();
    private static readonly RequestFingerprint EmptyCollection = new(0, 1, 1);

    private readonly JsonSerializer _json = UserJson.Of(serialization).MemberModel;
    private readonly JsonSerializer _newest = UserJson.Of(serialization).NewestModel;
    private bool _hasCycle;
    private int _depth;

    /// <summary>True to ignore the order of the properties in JSON documents.</summary>
    public bool SortsDocuments { get; init; }

    /// <summary>True if a JSON document was hashed.</summary>
    public bool HasDocument { get; private set; }

    /// <summary>True if a value was hashed by the output of a serializer or converter.</summary>
    public bool HasSerializedValue { get; private set; }

    public RequestFingerprint HashRequest(object request)
    {
        if (TextOf(request) is null && PayloadSerializers.For(serialization, request).GetType() != typeof(NewtonSoftJsonSerializer))
            return Describe(request.GetType()).Name.Append(HashSerialized(request));
        var hash = Hash(request, typeof(object));
        return _hasCycle ? HashSerialized(request) : hash;
    }

    /// <summary>Hashes a value of a member.</summary>
    public RequestFingerprint HashMember(JsonProperty member, object? value) =>
        value is not null && member.Converter is { CanWrite: true } converter and not PolymorphicValueConverter
            ? HashJson(value, converter)
            : Hash(value, member.PropertyType!);

    private RequestFingerprint Hash(object? value, Type declared)
    {
        if (value is null || (_hasCycle |= _depth > UserJson.MaxNestingDepth))
            return default;
        _depth++;
        var content = HashContent(value);
        _depth--;

        // A list and an array with the same items are the same value. A collection class of the application is a type of its own.
        var type = value.GetType();
        var isNameless = type == declared || declared.IsValueType || (value is IEnumerable and not string && IsStandardCollection(type));
        return isNameless ? content : Describe(type).Name.Append(content);
    }

    private RequestFingerprint HashContent(object value)
    {
        if (TextOf(value) is { } text)
            return HashText(value, text);
        var type = value.GetType();
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>))
            return HashProperty(value, "Key").Append(HashProperty(value, "Value"));
        var contract = _newest.ContractResolver.ResolveContract(type);
        if (contract.Converter is TextValues && TextValues.TextOf(value) is { } stored)
            return HashText(value, stored);
        if (StandIn.Of(contract) is not { } standIn || standIn.IdentityOf(value) is not { } identity)
            return HashMembers(value);
        HasSerializedValue |= identity is byte[];
        var named = Hash(identity, identity.GetType());

        // Version 1.2.0 hashes only the members, and a retry may have passed through it.
        return standIn.KeepsMembers(value) ? HashMembers(value).WithSorted(named) : named;
    }

    private RequestFingerprint HashMembers(object value) => _json.ContractResolver.ResolveContract(value.GetType()) switch
    {
        JsonObjectContract { Converter: null, InternalConverter: null } contract => HashObject(value, contract),
        JsonArrayContract { Converter: null, IsMultidimensionalArray: false } contract =>
            HashItems((IEnumerable)value, contract.CollectionItemType ?? typeof(object)),
        JsonDictionaryContract { Converter: null } => HashItems((IEnumerable)value, typeof(DictionaryEntry)),
        _ => HashJson(value, converter: null),
    };

    private RequestFingerprint HashProperty(object owner, string name)
    {
        var property = owner.GetType().GetProperty(name)!;
        return Hash(property.GetValue(owner), property.PropertyType);
    }

    private RequestFingerprint HashObject(object value, JsonObjectContract contract)
    {
        var defaults = skipsDefaults ? MemberDefaults.HashesOf(contract, serialization) : null;
        var sum = contract.ExtensionDataGetter?.Invoke(value) is { } extra ? Hash(extra.ToDictionary(), typeof(object)) : EmptyCollection;
        for (var i = 0; i < contract.Properties.Count; i++)
        {
            if (contract.Properties[i] is not { Ignored: false, Readable: true, PropertyName: not ExceptionFields.StackTraceName } member)
                continue;
            var name = RequestFingerprint.OfText(member.PropertyName);
            var content = HashMember(member, member.ValueProvider!.GetValue(value));
            var named = (name with { Shape = (uint)name.AllMembers }).Append(content);
            sum = sum.Add(content.AllMembers == defaults?[i] ? named with { SetMembers = 0 } : named);
        }

        return EmptyCollection.Append(sum);
    }

    private RequestFingerprint HashItems(IEnumerable items, Type declared)
    {
        // A default ImmutableArray cannot be enumerated.
        var type = items.GetType();
        if (type.IsValueType && type.GetProperty("IsDefault")?.GetValue(items) is true)
            return default;
        var (hash, isUnordered) = (EmptyCollection, Describe(type).IsUnordered);
        foreach (var item in items)
            hash = isUnordered ? hash.Add(EmptyCollection.Append(Hash(item, declared))) : hash.Append(Hash(item, declared));
        return hash;
    }

    private RequestFingerprint HashText(object value, string text)
    {
        var isDocument = value
            is System.Text.Json.JsonElement or System.Text.Json.JsonDocument or System.Text.Json.Nodes.JsonNode or JToken;
        HasDocument |= isDocument;
        return RequestFingerprint.OfText(isDocument && SortsDocuments ? DocumentText.Sorted(text) : text);
    }

    private RequestFingerprint HashJson(object value, JsonConverter? converter)
    {
        HasSerializedValue = true;
        return HashText(value, JsonOf(value, converter));
    }

    private string JsonOf(object value, JsonConverter? converter) => Akka.Serialization.Serialization.WithTransport(
        serialization.System, (json: _newest, value, converter), static from =>
        {
            using var rules = PayloadSession.Enter(RulesFor.Saving(omitsComparers: true));
            using var text = new StringWriter(CultureInfo.InvariantCulture);
            using var writer = new PayloadWriter(text, PayloadUse.Request);
            if (from.converter is null)
                writer.Guard(from.value, from.json, static (to, value, json) => json.Serialize(to, value));
            else
                writer.Guard(from.value, from.json, from.converter.WriteJson);
            return text.ToString();
        });

    private RequestFingerprint HashSerialized(object value)
    {
        HasSerializedValue = true;
        var payload = UserPayload.Encode(serialization, value, RulesFor.Message(omitsComparers: true));
        return RequestFingerprint.OfText(Convert.ToBase64String(payload.AsSpan(1)));
    }

    /// <summary>Returns the text of a scalar, or null. Equal numbers have the same text, whatever their type and scale.</summary>
    private static string? TextOf(object value) => value switch
    {
        string text => text,
        Enum member => EnumNames.StoredNameOf(member) ?? member.ToString("D"),
        decimal number => number.ToString("0.############################", CultureInfo.InvariantCulture),
        DateTime { Kind: DateTimeKind.Local } time => TextOf(time.ToUniversalTime()),
        DateTime or DateTimeOffset or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        Guid or TimeSpan => value.ToString(),
        byte[] bytes => Convert.ToBase64String(bytes),
        System.Text.Json.JsonElement { ValueKind: System.Text.Json.JsonValueKind.Undefined } => "",
        System.Text.Json.JsonElement or System.Text.Json.JsonDocument or System.Text.Json.Nodes.JsonNode =>
            System.Text.Json.JsonSerializer.Serialize(value, ReflectedJson.Options),
        _ => value.GetType().IsPrimitive ? Convert.ToString(value, CultureInfo.InvariantCulture) : null,
    };

    private static bool IsStandardCollection(Type type) =>
        type.IsArray || type.Name.StartsWith('<') || type.Namespace?.StartsWith("System.", StringComparison.Ordinal) == true;

    private static (RequestFingerprint Name, bool IsUnordered) Describe(Type type) =>
        Types.GetOrAdd(type, static of => (RequestFingerprint.OfText(NameOf(of)), Array.Exists(of.GetInterfaces(), IsSetOrDictionary)));

    // The full name of a generic type has the versions of its arguments' assemblies.
    private static string NameOf(Type type) => type.IsConstructedGenericType
        ? $"{NameOf(type.GetGenericTypeDefinition())}[{string.Join(',', type.GenericTypeArguments.Select(NameOf))}]"
        : HandledType.NameOf(type).Split(',')[0];

    private static bool IsSetOrDictionary(Type contract) => contract == typeof(IDictionary)
        || (contract.IsGenericType && contract.GetGenericTypeDefinition() is var generic
            && (generic == typeof(ISet<>) || generic == typeof(IReadOnlySet<>) || generic == typeof(IReadOnlyDictionary<,>)));
}
