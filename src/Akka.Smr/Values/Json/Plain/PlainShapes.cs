using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Names;
using Akka.Util;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Plain;

/// <summary>
/// Derives the shapes of plain types from their Json.NET contracts. A plain type is one of the <see cref="PlainScalars"/>, a list of a
/// plain type, or a type without attributes and converters whose stored members are fields and auto-properties of plain types.
/// </summary>
/// <param name="contracts">The contracts that write a <see cref="ComparisonForm"/>.</param>
internal sealed class PlainShapes(IContractResolver contracts)
{
    // A recursive type exceeds this depth, so a plain value has no cycle.
    private const int MaxDepth = 8;

    // Hostile messages can construct any number of types.
    private const int MaxRoots = 4096;

    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] Lists = [typeof(List<>), typeof(ImmutableList<>), typeof(ImmutableArray<>)];

    private readonly UserTypeNames _names = new(binder: null);
    private readonly ConcurrentDictionary<Type, PlainRecord?> _roots = new();
    private readonly ConcurrentDictionary<(Type Type, int Depth), PlainShape?> _shapes = new();
    private int _rootCount;

    /// <summary>Returns the shape of a payload's root; null unless it is a plain record, class or struct.</summary>
    public PlainRecord? OfRoot(Type type)
    {
        if (_roots.TryGetValue(type, out var root) || _rootCount >= MaxRoots)
            return root;
        Interlocked.Increment(ref _rootCount);
        try
        {
            return _roots[type] = Of(type, depth: 0) as PlainRecord;
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            // Json.NET reports the defect if a value has the affected member.
            return _roots[type] = null;
        }
    }

    /// <summary>Excludes the attributes that could change how a type is stored.</summary>
    private static bool IsUndecorated(Type? type) => type is null || type == typeof(object) || type == typeof(ValueType)
        || (AreIrrelevant(type.CustomAttributes) && type.GetMembers(Declared).All(IsOrdinary) && IsUndecorated(type.BaseType)
            && type.GetInterfaces().All(IsUndecorated));

    private static bool IsOrdinary(MemberInfo member) => member is Type
        || (AreIrrelevant(member.CustomAttributes)
            && (member is not ConstructorInfo constructor
                || constructor.GetParameters().All(static one => AreIrrelevant(one.CustomAttributes))));

    private static bool AreIrrelevant(IEnumerable<CustomAttributeData> marks) => marks.All(static mark =>
        mark.AttributeType == typeof(ObsoleteAttribute) || mark.AttributeType.Namespace is "System.Runtime.CompilerServices"
            or "System.Runtime.InteropServices" or "System.Diagnostics" or "System.Diagnostics.CodeAnalysis");

    private static bool IsAlwaysStored(JsonProperty property) =>
        property is { Readable: true, Writable: true, Converter: null, GetIsSpecified: null }
        && MemberInitialization.StorageOf(property) is not null
        && property.DeclaringType!.GetMember($"ShouldSerialize{property.UnderlyingName}") is []
        && property.PropertyName!.All(static one => char.IsLetterOrDigit(one) || one == '_');

    private PlainShape? Of(Type declared, int depth) =>
        depth > MaxDepth ? null : _shapes.GetOrAdd((declared, depth), key => Describe(key.Type, key.Depth));

    private PlainShape? Describe(Type declared, int depth)
    {
        // Resolving the contract of a decorated type may log a warning, although no value of that type is ever stored.
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var isUsers = !type.IsEnum && !type.IsArray && type.Namespace?.Split('.')[0] != nameof(System);
        if (isUsers && (type.IsAbstract || type.IsAssignableTo(typeof(ISurrogate)) || !IsUndecorated(type)))
            return null;
        return contracts.ResolveContract(type) switch
        {
            JsonObjectContract { Converter: null, InternalConverter: null } record when isUsers => DescribeRecord(type, record, depth),
            JsonArrayContract { Converter: null, ItemConverter: null } list when type == declared => DescribeList(type, list, depth),
            var other => PlainScalars.Of(type, other.Converter),
        };
    }

    private PlainShape? DescribeList(Type declared, JsonArrayContract contract, int depth)
    {
        var (created, item) = (contract.CreatedType, contract.CollectionItemType);
        if (item is null || !(created.IsSZArray || (created.IsGenericType && Lists.Contains(created.GetGenericTypeDefinition())))
            || Of(item, depth + 1) is not { } items)
        {
            return null;
        }

        // Json.NET names the type of a value that is declared as IImmutableList, although it would create that type anyway.
        if (declared.IsInterface && created.IsSealed)
            return null;
        var array = item.MakeArrayType();
        var arrayName = declared.IsInterface && array.IsAssignableTo(declared) && Of(array, depth) is not null ? NameOf(array) : null;
        return (arrayName is null || _names.UnrestrictedTypeOf(arrayName) == array) && contracts.ResolveContract(created).Converter is null
            ? (PlainShape?)Activator.CreateInstance(typeof(PlainList<>).MakeGenericType(item), created, items, arrayName)
            : null;
    }

    private PlainRecord? DescribeRecord(Type type, JsonObjectContract contract, int depth)
    {
        var constructor = contract.DefaultCreator is null && type.GetConstructors() is [var only] ? only : null;
        var parameters = constructor?.GetParameters() ?? [];
        var names = contract.Properties.Select(static property => property.PropertyName);
        if ((constructor is null && contract.DefaultCreator is null) || parameters.Length != contract.CreatorParameters.Count
            || names.Distinct(StringComparer.OrdinalIgnoreCase).Count() < contract.Properties.Count)
        {
            return null;
        }

        var (members, slots) = (new List<PlainRecord.Member>(), parameters.Length);
        foreach (var property in contract.Properties.Where(static property => !property.Ignored))
        {
            var parameter = Array.Find(
                parameters, one => string.Equals(one.Name, property.PropertyName, StringComparison.OrdinalIgnoreCase));
            if (!IsAlwaysStored(property) || (parameter is not null && parameter.ParameterType != property.PropertyType)
                || Of(property.PropertyType!, depth + 1) is not { } shape)
            {
                return null;
            }

            members.Add(new PlainRecord.Member(property, shape, parameter?.Position ?? slots++));
        }

        // Otherwise a parameter has no member.
        return slots == members.Count && NameOf(type) is { } name
            ? new PlainRecord(contract, name, [.. members], constructor is null ? null : ConstructorInvoker.Create(constructor))
            : null;
    }

    /// <summary>Returns the stored name of a type; null if it has a character that may need an escape.</summary>
    private string? NameOf(Type type) =>
        _names.FullNameOf(type) is var name && name.All(static one => char.IsLetterOrDigit(one) || "._+-`[], <>".Contains(one))
            ? name
            : null;
}
