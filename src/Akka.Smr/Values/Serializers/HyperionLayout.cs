using System.Collections;
using System.Reflection;
using System.Runtime.Serialization;
using Akka.Serialization;
using Akka.Smr.Runtime.Reflection;
using Akka.Util;

namespace Akka.Smr.Values.Serializers;

/// <summary>
/// Describes how Hyperion stores types. It writes the values of all fields in the ordinal order of the fields' names, and reads them by
/// position. It ignores former names. The product does not reference it, so its settings are read by reflection.
/// </summary>
internal sealed class HyperionLayout
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type[] NotByFields = [typeof(ISurrogated), typeof(ISerializable), typeof(IEnumerable), typeof(Delegate)];

    private Type[] _surrogated = [];
    private Func<string, string>[] _renames = [];

    /// <summary>The types that are stored by their position in this list instead of by name.</summary>
    public Type[] Known { get; private init; } = [];

    /// <summary>Returns the layout with a serializer's settings; null for another serializer than Hyperion.</summary>
    public static HyperionLayout? Of(Serializer serializer)
    {
        if (!AkkaInternals.IsHyperion(serializer))
            return null;
        var settings = AkkaInternals.ValueOf(serializer, "Settings");
        return new HyperionLayout
        {
            Known = AkkaInternals.Current.KnownTypesOf(serializer) ?? [],
            _renames = [.. ItemsOf(settings, "PackageNameOverrides").OfType<Func<string, string>>()],
            _surrogated = [.. ItemsOf(settings, "Surrogates").Select(static one => AkkaInternals.ValueOf(one, "From")).OfType<Type>()],
        };

        static IEnumerable<object> ItemsOf(object? owner, string list) =>
            (AkkaInternals.ValueOf(owner, list) as IEnumerable)?.Cast<object>() ?? [];
    }

    public static bool IsStoredByFields(Type type) => !Array.Exists(NotByFields, type.IsAssignableTo);

    /// <summary>Returns the stored fields in order. Like Hyperion, it lists an inherited, non-private one once for each class.</summary>
    public static List<(string[] Names, Type FieldType)> FieldsOf(Type type) =>
    [
        .. TypeHierarchy.Of(type).SelectMany(static level => level.GetFields(Instance)).Where(IsStored)
            .OrderBy(static field => field.Name, StringComparer.Ordinal).Select(static field => (NamesOf(field), field.FieldType)),
    ];

    /// <summary>Returns the name of the property or parameter for which the compiler has made a field, or else the field's.</summary>
    public static string MemberNameOf(string field) => field.StartsWith('<') ? field[1..].Split('>')[0] : field;

    /// <summary>Returns true if the settings replace objects of a type with a surrogate.</summary>
    public bool HasSurrogate(Type type) => Array.Exists(_surrogated, type.IsAssignableTo);

    /// <summary>Finds a type as Hyperion does: under the name that the first matching override gives it.</summary>
    public Type? Resolve(string storedName) =>
        Type.GetType(_renames.Select(rename => rename(storedName)).FirstOrDefault(name => name != storedName) ?? storedName);

    // Only its build for .NET Framework skips a field that is [NonSerialized].
    private static bool IsStored(FieldInfo field) =>
        field.Name != "_syncRoot" && field.FieldType != typeof(nint) && field.FieldType != typeof(nuint)
        && !field.CustomAttributes.Any(static one => one.AttributeType.FullName == "Hyperion.IgnoreAttribute");

    /// <summary>Returns the former names of a field's member, followed by its current name.</summary>
    private static string[] NamesOf(FieldInfo field)
    {
        var name = MemberNameOf(field.Name);
        var owner = field.DeclaringType!;
        var former = field.GetCustomAttribute<FormerNameAttribute>()
            ?? owner.GetProperties(Instance).Where(property => IsNamed(property.Name))
                .Select(static property => property.GetCustomAttribute<FormerNameAttribute>())
                .Concat(owner.GetConstructors(Instance).SelectMany(static constructor => constructor.GetParameters())
                    .Where(parameter => IsNamed(parameter.Name))
                    .Select(static parameter => parameter.GetCustomAttribute<FormerNameAttribute>()))
                .FirstOrDefault(static attribute => attribute is not null);
        return former is null ? [name] : [former.Name, .. former.OtherNames, name];

        bool IsNamed(string? other) => string.Equals(other, name, StringComparison.OrdinalIgnoreCase);
    }
}
