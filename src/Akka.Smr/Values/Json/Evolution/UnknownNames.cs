using System.Collections;
using System.Reflection;
using System.Runtime.Serialization;
using Akka.Smr.Runtime;
using Akka.Smr.Values.Names;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Akka.Smr.Values.Json.Evolution;

/// <summary>
/// Counts the types, filled members and enum values in a payload that this node's code lacks. It uses only reflection, so it is safe for
/// types that the <see cref="AllowedTypes"/> exclude.
/// </summary>
/// <remarks>
/// It knows no converter, so a count has a meaning only beside that of another node: equal code has equal counts.
/// </remarks>
[ExtensionApi]
internal sealed class UnknownNames
{
    // A hostile payload can name any number of assemblies.
    private const int MaxCount = 64;
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private readonly UserTypeNames _types;
    private readonly Dictionary<Type, Dictionary<string, Type?>> _members = [];

    // Each name counts once, however often it occurs.
    private readonly HashSet<(Type? Owner, string Name)> _unknown = [];

    private UnknownNames(UserTypeNames types) => _types = types;

    /// <summary>Returns zero for a payload that is not JSON.</summary>
    public static int CountIn(Akka.Serialization.Serialization serialization, ReadOnlySpan<byte> payload)
    {
        var names = new UnknownNames((UserTypeNames)UserJson.Of(serialization).NewestModel.SerializationBinder);
        using var reader = new JsonTextReader(new StringReader(UserJson.TextOf(payload[UserPayload.HeadOf(payload).Length..])))
        {
            DateParseHandling = DateParseHandling.None,
            MaxDepth = UserJson.MaxNestingDepth,
        };
        try
        {
            names.Visit(JToken.Load(reader), typeof(object));
            return names._unknown.Count;
        }
        catch (JsonException)
        {
            return 0;
        }
    }

    private static Type? ItemOf(Type? collection) => collection?.GetElementType() ?? collection?.GenericTypeArguments.LastOrDefault();

    private static IEnumerable<string> StoredNamesOf(ICustomAttributeProvider member) =>
        member.GetCustomAttributes(typeof(FormerNameAttribute), inherit: false).Cast<FormerNameAttribute>()
            .SelectMany(static former => former.OtherNames.Append(former.Name))
            .Concat(member.GetCustomAttributes(typeof(JsonPropertyAttribute), inherit: true).Cast<JsonPropertyAttribute>()
                .Select(static json => json.PropertyName))
            .Concat(member.GetCustomAttributes(typeof(DataMemberAttribute), inherit: true).Cast<DataMemberAttribute>()
                .Select(static data => data.Name))
            .OfType<string>();

    /// <summary>Returns the type for each name that an object may have. It is null for a dropped member.</summary>
    private static Dictionary<string, Type?> MembersOf(Type type)
    {
        var members = new Dictionary<string, Type?>(StringComparer.OrdinalIgnoreCase);
        foreach (var property in type.GetProperties(Instance))
            Add(property, property.Name, property.PropertyType);
        foreach (var member in type.GetFields(Instance))
            Add(member, member.Name, member.FieldType);
        foreach (var parameter in type.GetConstructors().SelectMany(static constructor => constructor.GetParameters()))
            Add(parameter, parameter.Name ?? "", parameter.ParameterType);
        foreach (var dropped in DroppedMembers.Of(type))
            members.TryAdd(dropped, null);
        return members;

        void Add(ICustomAttributeProvider member, string name, Type declared)
        {
            foreach (var stored in StoredNamesOf(member).Append(name))
                members.TryAdd(stored, declared);
        }
    }

    private void Visit(JToken value, Type? declared)
    {
        if (declared is null || _unknown.Count >= MaxCount)
            return;
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        switch (value)
        {
            case JObject members:
                VisitObject(members, members["$type"] is JValue { Value: string stored } ? Resolve(stored) : type);
                break;
            case JArray and [JValue { Value: string name }, { } typed] when type == typeof(object):
                Visit(typed, Resolve(name));
                break;
            case JArray items:
                foreach (var item in items)
                    Visit(item, ItemOf(type) ?? typeof(object));
                break;
            case JValue { Value: string text } when type.IsEnum && !Enum.TryParse(type, text, out _):
                _unknown.Add((type, text));
                break;
        }
    }

    private void VisitObject(JObject stored, Type? type)
    {
        if (type is null)
            return;
        if (stored["$values"] is JArray items)
        {
            foreach (var item in items)
                Visit(item, ItemOf(type) ?? typeof(object));
            return;
        }

        var isDictionary = type.IsAssignableTo(typeof(IEnumerable));
        if (!_members.TryGetValue(type, out var members))
            _members[type] = members = MembersOf(type);
        foreach (var property in stored.Properties().Where(static property => !property.Name.StartsWith('$')))
        {
            if (isDictionary)
                Visit(property.Value, ItemOf(type));
            else if (members.TryGetValue(property.Name, out var declared))
                Visit(property.Value, declared);
            else if (!StoredDefaults.IsUnset(property.Value))
                _unknown.Add((type, property.Name));
        }
    }

    private Type? Resolve(string name)
    {
        try
        {
            return _unknown.Contains((null, name)) ? null : _types.TypeOf(name);
        }
        catch (Exception missing) when (missing is not OutOfMemoryException)
        {
            _unknown.Add((null, name));
            return null;
        }
    }
}
