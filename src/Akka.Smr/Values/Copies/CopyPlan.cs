using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Fidelity;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Payloads;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Copies;

/// <summary>Describes which parts of a type's instances <see cref="StateCopy"/> must inspect.</summary>
internal sealed class CopyPlan
{
    // Ends the proof for a generic type that refers to ever larger constructions of itself.
    private const int MaxTypesInProof = 1000;

    // The fields of a Lazy<T>. The factory is null once it has run.
    private const string LazyFactory = "_factory";
    private const string LazyValue = "_value";

    private readonly FieldInfo[] _namedInstances;
    private readonly NamedInstance[] _restoredInstances;

    public CopyPlan(TypeModel model)
    {
        var type = model.Type;
        IsImmutableCollection = KnownTypes.IsImmutableCollection(type);
        HasWritableFields = IsWritable(model);
        IsImmutable = IsShared(model)
            || (!type.IsArray && (IsImmutableCollection || !HasWritableFields) && AreImmutable(PartsOf(type), trustsDelegates: true));
        (IsDelegate, IsIterator) = (type.IsAssignableTo(typeof(Delegate)), type.IsAssignableTo(typeof(IEnumerator)));
        IsLazy = IsLazyType(type);
        CreatesMutableValue = IsLazy && TypeModel.Of(type.GenericTypeArguments[0]) is var value && IsMutableClass(value);
        IsClosure = IsDelegate || type.IsValueType || type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);
        IsComparerAdapter = type.IsGenericType && IsLibraryComparer(model) && StateMember.FieldsOf(type).Any();
        NeedsNoCopy = IsImmutable && !IsDelegate && !IsLazy && !IsComparerAdapter && (IsShared(model) || AreImmutable(PartsOf(type)));
        HasServices = !IsShared(model) && (KnownTypes.IsLibrary(type) ? type.GenericTypeArguments : PartsOf(type))
            .Any(static part => TypeModel.Of(part).Kind == TypeKind.Service);
        Fields = NeedsNoCopy || IsDelegate ? [] :
        [
            .. StateMember.Of(type).Where(member => IsLazy
                    ? member.Name is LazyFactory or LazyValue
                    : IsLazyType(member.Type) || !AreImmutable([member.Type]))
                .Select(static member => (member, IsCollectionStorage(member.Field))),
        ];
        Comparers = NeedsNoCopy || IsLazy ? [] : [.. StateMember.Of(type).Where(static member => IsLibraryComparer(member.Model))];
        _namedInstances = NeedsNoCopy || type.IsValueType || type.GetConstructors().Length > 0 ? [] : NamedInstancesOf(type);

        // In a class with a public constructor, a static value with mutable parts is a default, which states must not share.
        var isOpen = type.GetConstructors().Length > 0 && !type.IsNestedPrivate;
        _restoredInstances = NeedsNoCopy ? []
            : Array.FindAll(NamedInstances.Of(type), one => !isOpen || NamedInstances.HasConstantParts(one.Value));
        HasOpenElements = type.IsArray && !type.GetElementType()!.IsPointer && !AreImmutable([type.GetElementType()!]);
        HasOpenKeys = model.Kind == TypeKind.Collection && model.Collection is { IsSet: true, ItemType: var item }
            && !AreImmutable([KnownTypes.DefinitionOf(item) == typeof(KeyValuePair<,>) ? item.GenericTypeArguments[0] : item]);
        IsLeaf = Fields is [] && Comparers is [] && !HasOpenElements && !IsDelegate;
    }

    private CopyPlan(Type type)
    {
        IsSorted = HashedCollections.BaseOf(type) is not null;
        Fields = [.. HashedCollections.MembersLeadingToOne(type).Select(static member => (member, IsCollectionStorage(member.Field)))];
        IsImmutableCollection = Fields is not [] && KnownTypes.IsImmutableCollection(type);
        HasOpenElements = type.IsArray && HashedCollections.MayBeIn(type.GetElementType()!);
        NeedsNoCopy = IsImmutable = !IsSorted && !HasOpenElements && Fields is [];
        _namedInstances = type.IsValueType || type.GetConstructors().Length > 0 ? [] : NamedInstancesOf(type);
        _restoredInstances = NamedInstances.Of(type);
    }

    /// <summary>True for a collection that a <see cref="SortedCopy"/> rebuilds.</summary>
    public bool IsSorted { get; }

    /// <summary>
    /// True if nothing that an instance of exactly this type refers to can change, apart from the targets of delegates. Stored hashes
    /// depend on this rule.
    /// </summary>
    public bool IsImmutable { get; }

    /// <summary>True for an immutable type that has no delegates either.</summary>
    public bool NeedsNoCopy { get; }

    /// <summary>True if an instance refers to nothing that may need a copy.</summary>
    public bool IsLeaf { get; }

    public bool IsDelegate { get; }

    public bool IsIterator { get; }

    /// <summary>True for a <see cref="Lazy{T}"/>. It is copied like a delegate, if it is in a field of an object that may change.</summary>
    public bool IsLazy { get; }

    /// <summary>True for a lazy value that two states must not share, whatever its factory reads.</summary>
    public bool CreatesMutableValue { get; }

    /// <summary>True if an instance that is the target of a delegate belongs to that delegate, as the variables of a lambda do.</summary>
    public bool IsClosure { get; }

    /// <summary>True if a member or an item is declared as a service.</summary>
    public bool HasServices { get; }

    public bool IsImmutableCollection { get; }

    /// <summary>True for an array, and for a type with a field that is not read-only.</summary>
    public bool HasWritableFields { get; }

    /// <summary>
    /// The fields that may refer to mutable objects. A storage field holds a node or array of an immutable collection, which is writable
    /// but is never written.
    /// </summary>
    public (StateMember Member, bool IsStorage)[] Fields { get; }

    /// <summary>The fields that are declared as comparers. Their values are copied only if they refer to the graph.</summary>
    public StateMember[] Comparers { get; } = [];

    /// <summary>True for a library's comparer that calls a delegate or another comparer.</summary>
    public bool IsComparerAdapter { get; }

    /// <summary>True for an array whose elements may refer to mutable objects.</summary>
    public bool HasOpenElements { get; }

    /// <summary>True for a set or dictionary whose keys may be copied.</summary>
    public bool HasOpenKeys { get; }

    /// <summary>Returns the plan of a <see cref="SortedCopy"/>, for which only hashed collections count as mutable.</summary>
    public static CopyPlan ForSorting(TypeModel model) => new(model.Type);

    /// <summary>
    /// Returns true for a value of a class that is used as an enum: it has no public constructor, and static fields hold its instances.
    /// Such values are compared by reference, so a copy would not equal them.
    /// </summary>
    public bool IsNamedInstance(object value)
    {
        if (NamedInstances.Find(_restoredInstances, value) is not null
            && !(PayloadSession.Rules.PrecedesDomainValues && NamedInstances.NeedsDomainValues(value.GetType())))
            return true;
        foreach (var field in _namedInstances)
        {
            if (ReferenceEquals(field.GetValue(null), value))
                return true;
        }

        return false;
    }

    private static FieldInfo[] NamedInstancesOf(Type? type) => type is null || KnownTypes.IsLibrary(type)
        ? []
        : [
            .. type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
                .Where(field => field.IsInitOnly && field.FieldType.IsAssignableFrom(type)),
            .. NamedInstancesOf(type.BaseType),
        ];

    private static bool IsLazyType(Type type) => KnownTypes.DefinitionOf(type) == typeof(Lazy<>);

    private static bool IsWritable(TypeModel model) => !IsShared(model) && !ImmutableTypes.HasReadOnlyFields(model.Type);

    private static bool IsMutableClass(TypeModel model) =>
        model.Type.IsClass && !KnownTypes.IsImmutableCollection(model.Type) && IsWritable(model);

    private static bool IsLibraryComparer(TypeModel model) => model.Kind == TypeKind.Service && KnownTypes.IsComparer(model.Type);

    private static bool IsShared(TypeModel model) =>
        model.Kind is TypeKind.Scalar or TypeKind.Handle or TypeKind.Service || model.Type == typeof(Google.Protobuf.ByteString);

    private static IEnumerable<Type> PartsOf(Type type) => KnownTypes.IsImmutableCollection(type)
        ? [KnownTypes.Implemented(type, typeof(IEnumerable<>))!.GenericTypeArguments[0]]
        : StateMember.FieldsOf(type).Select(static field => field.FieldType);

    /// <summary>Returns true if read-only fields of these declared types can refer to nothing mutable.</summary>
    private static bool AreImmutable(IEnumerable<Type> declared, bool trustsDelegates = false)
    {
        var pending = new Stack<Type>(declared);
        var seen = new HashSet<TypeModel>();
        while (pending.TryPop(out var next))
        {
            var model = TypeModel.Of(next);
            if (!trustsDelegates && next.IsAssignableTo(typeof(Delegate)))
                return false;
            if (IsShared(model) || !seen.Add(model))
                continue;
            var type = model.Type;
            var isFixed = type.IsValueType || KnownTypes.IsImmutableCollection(type)
                || (type.IsSealed && !type.IsArray && StateMember.FieldsOf(type).All(static field => field.IsInitOnly));
            if (!isFixed || seen.Count > MaxTypesInProof)
                return false;
            foreach (var part in PartsOf(type))
                pending.Push(part);
        }

        return true;
    }

    // A field that is declared as a type parameter holds an internal bucket or the user's item, which may be an array too.
    private static bool IsCollectionStorage(FieldInfo field) =>
        field.DeclaringType!.Assembly == typeof(ImmutableArray).Assembly
        && (field.FieldType.IsArray || field.FieldType.Assembly == typeof(ImmutableArray).Assembly)
        && (field.FieldType is { IsArray: false, IsNestedPublic: false, IsPublic: false }
            || !field.Module.ResolveField(field.MetadataToken)!.FieldType.IsGenericParameter);
}
