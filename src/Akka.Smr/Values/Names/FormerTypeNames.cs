using System.Buffers;
using System.Reflection;
using System.Reflection.Metadata;
using Akka.Smr.Protocol.Serialization.Json;

namespace Akka.Smr.Values.Names;

/// <summary>The name of a type or generic type definition.</summary>
/// <param name="FullName">The namespace, the enclosing types and the name.</param>
/// <param name="Assembly">The assembly's simple name.</param>
internal readonly record struct StoredTypeName(string FullName, string Assembly)
{
    public static StoredTypeName Of(Type definition) => new(definition.FullName!, definition.Assembly.GetName().Name!);

    public override string ToString() => $"{FullName}, {Assembly}";
}

/// <summary>
/// Translates between the current names of types and the names that <see cref="FormerNameAttribute"/> declares, also inside the names of
/// arrays and generic types. It works on text, so that a user's binder still decides which types a payload may name.
/// </summary>
internal static class FormerTypeNames
{
    private const string GlobalPrefix = "global::";

    private static readonly SearchValues<char> NotInNames = SearchValues.Create("[]<>*& :");
    private static readonly TypeNameParseOptions Parsing = new() { MaxNodes = 256 };

    /// <summary>Returns the declared names of a type definition, starting with the one to write. Empty if it has none.</summary>
    public static IReadOnlyList<StoredTypeName> Of(Type definition)
    {
        var outers = definition.DeclaringType is { } outer ? Of(outer) : [];
        var declared = definition.GetCustomAttribute<FormerNameAttribute>(inherit: false);
        if (declared is null && outers.Count == 0)
            return [];

        var current = StoredTypeName.Of(definition);
        StoredTypeName[] scopes =
        [
            .. outers.Select(name => name with { FullName = $"{name.FullName}+" }),
            current with { FullName = current.FullName[..^definition.Name.Length] },
        ];
        if (declared is null)
            return [.. scopes.Select(scope => scope with { FullName = scope.FullName + definition.Name })];
        string[] names = [declared.Name, .. declared.OtherNames];
        return [.. names.SelectMany(name => scopes.Select(scope => Parse(name, scope, definition))).Distinct()];
    }

    /// <summary>Replaces the current names in a name of <paramref name="type"/> with the names to write.</summary>
    public static (string TypeName, string? Assembly) ToStored(Type type, string typeName, string? assembly)
    {
        var stored = new Dictionary<StoredTypeName, StoredTypeName>();
        foreach (var definition in DefinitionsIn(type))
        {
            if (Of(definition) is not [var first, ..])
                continue;

            // Throws for a name that a reader could not attribute to this type.
            FormerTypeIndex.Find(first);
            stored[StoredTypeName.Of(definition)] = first;
        }

        return stored.Count == 0
            ? (typeName, assembly)
            : Replace(typeName, assembly, name => stored.TryGetValue(name, out var first) ? first : null, keepVersions: true);
    }

    /// <summary>Replaces the former names in a stored name with the current ones.</summary>
    public static (string TypeName, string? Assembly) ToCurrent(string typeName, string? assembly) =>
        Replace(typeName, assembly, name => FormerTypeIndex.Find(name) is { } type ? StoredTypeName.Of(type) : null, keepVersions: false);

    private static StoredTypeName Parse(string? declared, StoredTypeName scope, Type definition)
    {
        var parts = (declared ?? "").Split(',', StringSplitOptions.TrimEntries);
        var isGlobal = parts[0].StartsWith(GlobalPrefix, StringComparison.Ordinal);
        var name = isGlobal ? parts[0][GlobalPrefix.Length..] : parts[0];
        if (parts is not ([_] or [_, { Length: > 0 }]) || name.Length == 0 || name.AsSpan().ContainsAny(NotInNames))
        {
            throw new NameDeclarationException(
                $"[FormerName(\"{declared}\")] on {definition} is not a type name. Write \"Namespace.Name\" or "
                + "\"Namespace.Name, Assembly\", without generic arguments or an assembly version.");
        }

        var arity = definition.Name.IndexOf('`', StringComparison.Ordinal);
        if (arity >= 0 && !name.EndsWith(definition.Name[arity..], StringComparison.Ordinal))
            name += definition.Name[arity..];
        return new StoredTypeName(
            isGlobal || name.AsSpan().ContainsAny('.', '+') ? name : scope.FullName + name, parts.Length > 1 ? parts[1] : scope.Assembly);
    }

    private static IEnumerable<Type> DefinitionsIn(Type type) =>
        type.GetElementType() is { } element ? DefinitionsIn(element)
        : type.IsConstructedGenericType ? type.GenericTypeArguments.SelectMany(DefinitionsIn).Prepend(type.GetGenericTypeDefinition())
        : [type];

    private static (string TypeName, string? Assembly) Replace(
        string typeName, string? assembly, Func<StoredTypeName, StoredTypeName?> replacementOf, bool keepVersions)
    {
        // A user's binder may use names of any form.
        if (!TypeName.TryParse(assembly is null ? typeName : $"{typeName}, {assembly}", out var parsed, Parsing))
            return (typeName, assembly);
        var isChanged = false;
        var replaced = Visit(parsed);
        return isChanged ? replaced : (typeName, assembly);

        (string TypeName, string? Assembly) Visit(TypeName name)
        {
            if (name.IsArray)
            {
                var element = Visit(name.GetElementType());
                return (element.TypeName + name.FullName[name.GetElementType().FullName.Length..], element.Assembly);
            }

            if (name.IsConstructedGenericType)
            {
                var definition = Visit(name.GetGenericTypeDefinition());
                var arguments = name.GetGenericArguments().Select(Visit)
                    .Select(argument => argument.Assembly is null ? argument.TypeName : $"[{argument.TypeName}, {argument.Assembly}]");
                return ($"{definition.TypeName}[{string.Join(',', arguments)}]", definition.Assembly);
            }

            if (name.AssemblyName is not { } owner || replacementOf(new StoredTypeName(name.FullName, owner.Name)) is not { } other)
                return (name.FullName, name.AssemblyName?.FullName);
            isChanged = true;
            return (other.FullName, keepVersions ? other.Assembly + owner.FullName[owner.Name.Length..] : other.Assembly);
        }
    }
}
