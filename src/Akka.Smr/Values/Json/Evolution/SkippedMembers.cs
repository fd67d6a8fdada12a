using System.Collections;
using System.Globalization;
using System.Text;
using Akka.Smr.Values.Json.Contracts;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>The members that one deserialization has skipped, and what was lost with them.</summary>
internal sealed class SkippedMembers
{
    // Hostile messages can have any number of members, with names of any length.
    private const int MaxMembers = 32;
    private const int MaxNameCharacters = 200;

    // The first occurrence of each member with a value, and the first without one.
    private readonly List<Occurrence> _filled = [];
    private readonly List<Occurrence> _unset = [];

    // A shared object is stored where it first occurs, under an id. Json.NET reads a reference to a skipped id as null.
    private readonly Dictionary<string, (Type Type, string Member)> _objects = [];
    private readonly Dictionary<string, int> _references = [];
    private JContainer? _root;

    private sealed record Occurrence((Type Type, string Member) Key, JsonObjectContract Contract, JToken Value);

    /// <summary>The first value that lost content in a conversion to its member's type; see <see cref="LossyConversions"/>.</summary>
    public (Type Type, string Path, string Loss)? Conversion { get; set; }

    /// <summary>See <see cref="IgnoredDefaults"/>. <c>IsOmitted</c> is false if the format also writes an unset value.</summary>
    public HashSet<(Type Type, string Member, bool IsOmitted)> Defaults { get; } = [];

    public void Add(JsonObjectContract contract, string name, JToken? value, bool isDropped)
    {
        var type = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;
        var member = (type, name.Length <= MaxNameCharacters ? name : name[..MaxNameCharacters]);
        var found = StoredDefaults.IsUnset(value) ? _unset : _filled;
        if (!isDropped && value is not null && found.Count < MaxMembers && !found.Exists(one => one.Key == member))
            found.Add(new Occurrence(member, contract, value));

        foreach (var property in (value as JContainer)?.Descendants().OfType<JProperty>() ?? [])
        {
            if (property is { Name: "$id", Value: JValue { Value: string id } })
                _objects[id] = member;
            else if (property is { Name: "$ref", Value: JValue { Value: string target } })
                _references[target] = _references.GetValueOrDefault(target) + 1;
        }
    }

    /// <summary>
    /// Returns the members whose values are lost. An unset member counts only if its object lacks a member that may have an initializer.
    /// That can be the same member under a new name, and a stored <c>false</c> would then be read as <c>true</c>.
    /// </summary>
    public List<(Type Type, string Member)> Losses(ReadOnlySpan<byte> json)
    {
        var losses = _filled.ConvertAll(static one => one.Key);
        foreach (var unset in _unset)
        {
            if (!losses.Contains(unset.Key) && FindMissing(unset, json, property => IsInitialized(unset.Contract, property)) is not null)
                losses.Add(unset.Key);
        }

        return losses;
    }

    /// <summary>
    /// Returns a lost member that has probably been renamed, and the member that lacks its value; null if there is none. Newer code that
    /// has only added a member still writes all the others in the fourth format. In the earlier ones, only an attribute shows a rename.
    /// </summary>
    public (Type Type, string Member, string Missing)? FindRename(ReadOnlySpan<byte> json)
    {
        var isComplete = UserJson.IsReadAsComplete(json);
        foreach (var skipped in _filled.Concat(_unset))
        {
            var hasAll = isComplete && skipped.Contract.ItemNullValueHandling != NullValueHandling.Ignore;
            var missing = FindMissing(skipped, json, property =>
                (TextJsonAttributes.Names(property, skipped.Key.Member)
                    || (hasAll && IsAlwaysStored(property) && Fits(skipped.Value, property)))
                && (_filled.Contains(skipped) || IsInitialized(skipped.Contract, property)));
            if (missing is not null)
                return (skipped.Key.Type, skipped.Key.Member, missing.PropertyName!);
        }

        return null;
    }

    /// <summary>Returns a skipped member that holds an object to which a member that was read refers, or null.</summary>
    public (Type Type, string Member)? OwnerOfSharedObject(ReadOnlySpan<byte> json)
    {
        // Quotes inside a string are escaped, so this text occurs only as a reference.
        var start = "\"$ref\":\""u8;
        for (int at; _objects.Count > 0 && (at = json.IndexOf(start)) >= 0;)
        {
            json = json[(at + start.Length)..];
            var id = Encoding.UTF8.GetString(json[..Math.Max(0, json.IndexOf((byte)'"'))]);
            if (_objects.TryGetValue(id, out var owner) && (_references[id] = _references.GetValueOrDefault(id) - 1) < 0)
                return owner;
        }

        return null;
    }

    private static bool IsAlwaysStored(JsonProperty property) =>
        property is { Readable: true, NullValueHandling: null, DefaultValueHandling: null, ShouldSerialize: null, GetIsSpecified: null };

    /// <summary>Returns false if the value is evidently of another kind than the member. It creates none of the user's types.</summary>
    private static bool Fits(JToken value, JsonProperty property)
    {
        var type = Nullable.GetUnderlyingType(property.PropertyType!) ?? property.PropertyType!;
        if (property.Converter is not (null or CollectionConversion) || value.Type == JTokenType.Null)
            return true;
        var (text, isNumber) = ((value as JValue)?.Value as string, value.Type is JTokenType.Integer or JTokenType.Float);
        return Type.GetTypeCode(type) switch
        {
            _ when type.IsEnum => isNumber || text is not null,
            TypeCode.Boolean => value.Type == JTokenType.Boolean,
            >= TypeCode.SByte and <= TypeCode.Decimal => isNumber || double.TryParse(text, CultureInfo.InvariantCulture, out _),
            TypeCode.String or TypeCode.Char => text is not null,
            _ when type == typeof(Guid) => Guid.TryParse(text, out _),
            _ when type == typeof(DateTime) || type == typeof(DateTimeOffset) =>
                DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out _),
            _ when type.IsAssignableTo(typeof(IEnumerable)) && (type.IsGenericType || type.IsArray) && type != typeof(byte[]) =>
                value is JContainer,

            // A converter may store any other type as any value.
            _ => true,
        };
    }

    private static bool IsInitialized(JsonObjectContract contract, JsonProperty property) => property.Writable && IsAlwaysStored(property)
        && (contract.CreatorParameters.GetClosestMatchProperty(property.PropertyName!) is { } parameter
            ? DeclaredDefaults.AppliesTo(parameter)
            : !MemberInitialization.StaysDefault(contract, property));

    /// <summary>Returns the first expected member that the object with a skipped member neither has nor lists as dropped.</summary>
    private JsonProperty? FindMissing(Occurrence skipped, ReadOnlySpan<byte> json, Func<JsonProperty, bool> isExpected)
    {
        var (properties, position) = (skipped.Contract.Properties, (IJsonLineInfo)skipped.Value);
        var expected = properties.Where(property => !property.Ignored && isExpected(property)).ToList();
        if (expected.Count == 0)
            return null;
        var owner = (_root ??= Parse(json)).Descendants().OfType<JProperty>().FirstOrDefault(one => one.Name == skipped.Key.Member
            && one.Value is IJsonLineInfo at && (at.LineNumber, at.LinePosition) == (position.LineNumber, position.LinePosition));
        var stored = (owner?.Parent as JObject)?.Properties().SelectMany(DroppedMembers.NamesIn).Select(properties.GetClosestMatchProperty);
        return stored is null ? null : expected.Except(stored).FirstOrDefault();
    }

    private static JContainer Parse(ReadOnlySpan<byte> json)
    {
        using var reader = new JsonTextReader(new StringReader(UserJson.TextOf(json)));
        (reader.DateParseHandling, reader.MaxDepth) = (DateParseHandling.None, null);
        return JToken.ReadFrom(reader) as JContainer ?? new JObject();
    }
}
