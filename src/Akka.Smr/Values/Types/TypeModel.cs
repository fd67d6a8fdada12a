using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime.Reflection;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.Values.Types;

/// <summary>The ways in which a type holds its content.</summary>
internal enum TypeKind
{
    /// <summary>See <see cref="KnownTypes.IsScalar"/>.</summary>
    Scalar,

    /// <summary>See <see cref="KnownTypes.IsHandle"/>.</summary>
    Handle,

    /// <summary>See <see cref="KnownTypes.IsService"/>.</summary>
    Service,

    /// <summary>A value or document of a library. Its fields can be copied, but only its own methods can compare it.</summary>
    LibraryValue,

    /// <summary>The content is a number of items.</summary>
    Collection,

    /// <summary>The content is in the members.</summary>
    Composite,
}

/// <summary>
/// The cached description of a type that copying, comparing and fingerprinting share. Properties are computed on first use. Threads that
/// race to compute one get equivalent results.
/// </summary>
internal sealed class TypeModel
{
    private static readonly ConcurrentDictionary<Type, TypeModel> Models = new();

    private static readonly Func<object, object> Clone = typeof(object)
        .GetMethod(nameof(MemberwiseClone), BindingFlags.Instance | BindingFlags.NonPublic)!.CreateDelegate<Func<object, object>>();

    private TypeModel(Type type)
    {
        Type = type;
        Kind = KnownTypes.IsScalar(type) ? TypeKind.Scalar
            : KnownTypes.IsHandle(type) ? TypeKind.Handle
            : KnownTypes.IsService(type) ? TypeKind.Service
            : LibraryValues.IsDocument(type) ? TypeKind.LibraryValue
            : CollectionModel.AppliesTo(type) ? TypeKind.Collection
            : LibraryValues.HasEquality(type) ? TypeKind.LibraryValue
            : TypeKind.Composite;
    }

    public Type Type { get; }

    public TypeKind Kind { get; }

    /// <summary>Access to the items, if <see cref="Kind"/> is <see cref="TypeKind.Collection"/>.</summary>
    public CollectionModel Collection => field ??= CollectionModel.Of(Type);

    public CopyPlan CopyPlan => field ??= new CopyPlan(this);

    public CopyPlan SortPlan => field ??= CopyPlan.ForSorting(this);

    public PlainData PlainData => field ??= new PlainData(this);

    public LostReferences LostReferences => field ??= new LostReferences(Type);

    public FingerprintPlan FingerprintPlan => field ??= new FingerprintPlan(this);

    /// <summary>The members that hold content, ordered by name. Those of a collection exclude its items.</summary>
    public StateMember[] Content => field ??=
        [.. FindContent().Where(static member => !member.IsTransient).OrderBy(static member => member.Name, StringComparer.Ordinal)];

    /// <summary>Returns the model of a type. A nullable value type has the model of its underlying type, as its boxes do.</summary>
    public static TypeModel Of(Type type) => Models.GetOrAdd(
        type, static type => Nullable.GetUnderlyingType(type) is { } underlying ? Of(underlying) : new TypeModel(type));

    /// <summary>Returns a new object with the same field values.</summary>
    public static object ShallowCopy(object value) => Clone(value);

    /// <summary>Returns the model of a value that is declared as this type.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public TypeModel For(object value) => value.GetType() == Type ? this : Of(value.GetType());

    private IEnumerable<StateMember> FindContent()
    {
        if (Kind == TypeKind.Composite)
            return StateMember.OfMessage(Type) ?? StateMember.Of(Type);
        if (Type.IsAssignableTo(typeof(Exception)))
            return StateMember.Of(Type).Where(static member => member.IsPublic || !KnownTypes.IsLibrary(member.Field.DeclaringType!));
        if (Kind != TypeKind.Collection)
            return [];

        // The private fields of a collection that manages its own storage are capacities, versions and tree nodes.
        var ownsStorage = Collection.HasCount && !TypeHierarchy.Of(Type).Any(static level =>
            KnownTypes.IsLibrary(level) && CollectionModel.AppliesTo(level));
        return StateMember.Of(Type).Where(member =>
            !KnownTypes.IsLibrary(member.Field.DeclaringType!) && (member.IsPublic || !ownsStorage));
    }
}
