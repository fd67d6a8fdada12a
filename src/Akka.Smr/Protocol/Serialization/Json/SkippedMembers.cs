using System.Text;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>The members that one deserialization has skipped, and what was lost with them.</summary>
internal sealed class SkippedMembers
{
    // Hostile messages can have any number of members, with names of any length.
    private const int MaxMembers = 32;
    private const int MaxNameCharacters = 200;

    private readonly List<(Type Type, string Member)> _filled = [];

    // The first occurrence of each member that was unset.
    private readonly Dictionary<(Type Type, string Member), (JsonObjectContract Contract, IJsonLineInfo Position)> _unset = [];

    // A shared object is stored where it first occurs, under an id. Json.NET reads a reference to a skipped id as null.
    private readonly Dictionary<string, (Type Type, string Member)> _objects = [];
    private readonly Dictionary<string, int> _references = [];

    /// <summary>The first value that lost content in a conversion to its member's type; see <see cref="LossyConversions"/>.</summary>
    public (Type Type, string Path, string Loss)? Conversion { get; set; }

    /// <summary>See <see cref="IgnoredDefaults"/>. <c>IsOmitted</c> is false if the format also writes an unset value.</summary>
    public HashSet<(Type Type, string Member, bool IsOmitted)> Defaults { get; } = [];

    public void Add(JsonObjectContract contract, string name, JToken? value, bool isDropped)
    {
        var type = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;
        var member = (type, name.Length <= MaxNameCharacters ? name : name[..MaxNameCharacters]);
        if (!isDropped && !StoredDefaults.IsUnset(value))
        {
            if (_filled.Count < MaxMembers && !_filled.Contains(member))
                _filled.Add(member);
        }
        else if (!isDropped && value is not null && _unset.Count < MaxMembers)
        {
            _unset.TryAdd(member, (contract, value));
        }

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
        JContainer? root = null;
        var losses = new List<(Type Type, string Member)>(_filled);
        foreach (var (member, (contract, position)) in _unset)
        {
            var initialized = contract.Properties.Where(property => IsAlwaysStored(property)
                && (contract.CreatorParameters.GetClosestMatchProperty(property.PropertyName!) is { } parameter
                    ? DeclaredDefaults.AppliesTo(parameter)
                    : !MemberInitialization.StaysDefault(contract, property))).ToList();
            if (initialized.Count == 0 || losses.Contains(member))
                continue;
            root ??= Parse(json);
            var owner = root.Descendants().OfType<JProperty>().FirstOrDefault(one => one.Name == member.Member
                && one.Value is IJsonLineInfo at && (at.LineNumber, at.LinePosition) == (position.LineNumber, position.LinePosition));
            var stored = (owner?.Parent as JObject)?.Properties().Select(one => contract.Properties.GetClosestMatchProperty(one.Name));
            if (stored is not null && initialized.Except(stored).Any())
                losses.Add(member);
        }

        return losses;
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
        property is { Ignored: false, Writable: true, NullValueHandling: null, DefaultValueHandling: null, ShouldSerialize: null };

    private static JContainer Parse(ReadOnlySpan<byte> json)
    {
        using var reader = new JsonTextReader(new StringReader(UserJson.TextOf(json)));
        (reader.DateParseHandling, reader.MaxDepth) = (DateParseHandling.None, null);
        return JToken.ReadFrom(reader) as JContainer ?? new JObject();
    }
}
