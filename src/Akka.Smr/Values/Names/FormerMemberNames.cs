using System.Reflection;
using Akka.Smr.Protocol.Serialization.Json;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Names;

/// <summary>Applies the <see cref="FormerNameAttribute"/> of properties, fields and constructor parameters to a contract.</summary>
internal static class FormerMemberNames
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Writes each renamed member under its first name, and reads it under all its names.</summary>
    public static void Apply(JsonObjectContract contract)
    {
        var type = Nullable.GetUnderlyingType(contract.UnderlyingType) ?? contract.UnderlyingType;
        var declared = DeclarationsOf(type, contract.Properties);
        if (declared.Count == 0)
            return;

        var owners = new Dictionary<string, JsonProperty>(StringComparer.OrdinalIgnoreCase);
        foreach (var property in contract.Properties.Where(property => !declared.ContainsKey(property)))
            owners.TryAdd(property.PropertyName!, property);
        foreach (var (property, names) in declared)
        {
            foreach (var name in names)
            {
                if (!owners.TryAdd(name, property) && owners[name] != property)
                {
                    throw new NameDeclarationException(
                        $"The stored name \"{name}\" belongs to two members of {type}: {owners[name].UnderlyingName} and "
                        + $"{property.UnderlyingName}. Rename one of them, or correct the [FormerName].");
                }
            }
        }

        var renamed = new Dictionary<JsonProperty, string[]>();
        foreach (var (property, names) in declared)
        {
            // The current name is read as well, unless it is the former name of another member.
            renamed[property] = owners.ContainsKey(property.PropertyName!) ? names : [.. names, property.PropertyName!];
            if (contract.CreatorParameters.GetClosestMatchProperty(property.PropertyName!) is { } parameter)
                renamed[parameter] = renamed[property];
        }

        Rename(contract.Properties, renamed);
        Rename(contract.CreatorParameters, renamed);
    }

    private static Dictionary<JsonProperty, string[]> DeclarationsOf(Type type, JsonPropertyCollection properties)
    {
        var declared = new Dictionary<JsonProperty, string[]>();
        for (var owner = type; owner is not null; owner = owner.BaseType)
        {
            foreach (var member in owner.GetProperties(Declared).Concat<MemberInfo>(owner.GetFields(Declared)))
                Add(member.Name, member.GetCustomAttribute<FormerNameAttribute>(inherit: false));
            foreach (var parameter in owner.GetConstructors(Declared).SelectMany(constructor => constructor.GetParameters()))
                Add(parameter.Name, parameter.GetCustomAttribute<FormerNameAttribute>(inherit: false));
        }

        return declared;

        void Add(string? name, FormerNameAttribute? attribute)
        {
            if (attribute is null)
                return;
            var property = properties.FirstOrDefault(one => one.UnderlyingName == name)
                ?? properties.FirstOrDefault(one => string.Equals(one.UnderlyingName, name, StringComparison.OrdinalIgnoreCase))
                ?? throw new NameDeclarationException(
                    $"{name} of {type} has a [FormerName], but no stored member has that name. Put the attribute on the public property.");
            string[] names = [attribute.Name, .. attribute.OtherNames];
            if (names.Any(string.IsNullOrWhiteSpace))
                throw new NameDeclarationException($"The [FormerName] of {name} in {type} is empty. Give the name that the member had.");

            // The parameter "sum" stood for the property "Sum", and the property's name is the stored one.
            if (property.UnderlyingName != name && char.IsUpper(property.UnderlyingName![0]))
                names = [.. names.Select(former => char.ToUpperInvariant(former[0]) + former[1..])];
            if (!declared.TryAdd(property, names) && !declared[property].SequenceEqual(names))
            {
                throw new NameDeclarationException(
                    $"{property.UnderlyingName} of {type} has two different [FormerName] attributes, \"{declared[property][0]}\" and "
                    + $"\"{names[0]}\". Keep one, with the first stored name before the others.");
            }
        }
    }

    private static void Rename(JsonPropertyCollection collection, Dictionary<JsonProperty, string[]> renamed)
    {
        var properties = collection.ToArray();
        collection.Clear();
        foreach (var property in properties)
        {
            if (renamed.TryGetValue(property, out var names))
            {
                // Json.NET has no aliases, and a second property for one member would overwrite the first one's value with its default.
                // A keyed collection keeps the key under which an item was added, if the item has another key when it is removed.
                foreach (var alias in names.Skip(1).Except([names[0]], StringComparer.Ordinal))
                {
                    property.PropertyName = alias;
                    collection.Add(property);
                    property.PropertyName = names[0];
                    collection.RemoveAt(collection.Count - 1);
                }

                property.PropertyName = property.UnderlyingName = names[0];
            }

            collection.Add(property);
        }
    }
}
