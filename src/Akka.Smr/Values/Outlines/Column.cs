using System.Numerics;
using Akka.Smr.Values.Code;
using Akka.Smr.Values.Hashes;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Values.Outlines;

/// <summary>The declarations whose values are comparable with each other. The numbers are stored in the log.</summary>
internal enum ColumnKind
{
    /// <summary>A member that is dropped, transient or computed, and that another version of the type may store.</summary>
    Retired = 0,

    /// <summary>A type inside itself. Its values count in the column of the outer occurrence.</summary>
    Recursion = 1,

    /// <summary>An abstract type, an interface or <see cref="object"/>.</summary>
    Open = 2,
    Object = 3,

    /// <summary>The objects of one type that differs from the declared one.</summary>
    Subtype = 4,
    Ordered = 5,
    Unordered = 6,

    /// <summary>An entry of a dictionary. Its hash covers the values alone. Those of the value's columns depend on the key.</summary>
    Pair = 7,

    /// <summary>Any other type. Its values are in a <see cref="Detail"/> that is named after it.</summary>
    Other = 8,

    /// <summary>A part of the parent's values, which is compared if both replicas have it.</summary>
    Detail = 9,

    /// <summary>The numbers of the parent's enum values.</summary>
    EnumNumber = 10,
    Enum = 11,

    /// <summary>An integer or a decimal.</summary>
    Number = 12,
    Text = 13,
    Boolean = 14,
    Double = 15,
    Guid = 16,
    DateTime = 17,
    DateTimeOffset = 18,

    /// <summary>The positions of the nulls in a member of a nullable value type. The parent counts them as zero.</summary>
    Nulls = 19,

    /// <summary>Names the parent's declared type, which is a <see cref="Subtype"/> for a replica that declares its base type.</summary>
    DeclaredType = 20,
}

/// <summary>
/// A path of stored names in a state, such as <c>Lines[].Price</c>. A <see cref="StateOutline"/> has one hash of all values at that path.
/// Columns form a tree, which grows as a <see cref="FullFingerprint"/> meets new paths.
/// </summary>
internal sealed class Column
{
    /// <summary>The name of a collection's items.</summary>
    public const uint ItemsName = 0;

    public static readonly TypeModel Undeclared = TypeModel.Of(typeof(object));

    private bool? _isAssignedByOwner;

    /// <summary>Creates a root.</summary>
    public Column(TypeModel declared, bool isConverted)
        : this(parent: null, name: 1, declared, kind: null, isConverted)
    {
    }

    private Column(Column? parent, uint name, TypeModel declared, ColumnKind? kind, bool isConverted)
    {
        (Parent, Name, Declared, Depth) = (parent, name, declared, parent is null ? 0 : parent.Depth + 1);
        IsConverted = isConverted || parent is { IsConverted: true };
        (Kind, Tree) = (kind ?? KindOf(declared), parent?.Tree ?? new ColumnTree(declared.Type));
        Path = parent is null ? 0 : Fingerprint.Append(parent.Path, name);
        HasUnkeyedHash = parent is not null && (parent.HasUnkeyedHash || StateOutline.IsCompoundValue(parent.Kind, name, Kind));
        if (Tree.Add(this) is ({ } outer, var levels))
            (Kind, Outer, LevelsToOuter) = (ColumnKind.Recursion, outer, levels);

        // A null may be read back as an empty text or collection.
        KeepsNull = declared.Kind == TypeKind.Scalar ? declared.Type.IsValueType : declared.FingerprintPlan.HasShape;
        parent?.Children.Add(this);
    }

    public ColumnTree Tree { get; }

    public Column? Parent { get; }

    public List<Column> Children { get; } = [];

    public uint Name { get; }

    public TypeModel Declared { get; }

    public ColumnKind Kind { get; }

    public int Depth { get; }

    /// <summary>The column that receives the values of a <see cref="ColumnKind.Recursion"/>.</summary>
    public Column? Outer { get; }

    /// <summary>Zero if <see cref="Outer"/> does not enclose this column. The outline then leaves out the values.</summary>
    public int LevelsToOuter { get; }

    /// <summary>The hash of the names from the root to this column.</summary>
    public ulong Path { get; }

    /// <summary>The column of the kind <see cref="ColumnKind.Nulls"/>, if this one is a member of a nullable value type.</summary>
    public Column? Nulls { get; private set; }

    /// <summary>True if an enclosing object may give this member a value that the stored data lacks.</summary>
    public bool IsAssignedByOwner => _isAssignedByOwner ??= Parent!.MayAssign(Parent.Declared.Type, Member!);

    /// <summary>True if the application's serializer or converter stores the values, so that any name may change.</summary>
    public bool IsConverted { get; }

    public bool KeepsNull { get; }

    /// <summary>True if the outline also has the <see cref="ColumnCells.Cell.Unkeyed"/> hash.</summary>
    public bool HasUnkeyedHash { get; }

    /// <summary>The number of recursive links on the path that the <see cref="ColumnTree"/> has expanded, and the last of them.</summary>
    public (int Count, ulong Last) Links { get; set; }

    /// <summary>The hash of the declared type's name.</summary>
    public ulong TypeName => field != 0 ? field : field = Fingerprint.OfText(Declared.Type.Name);

    /// <summary>The index of the column's cell while <see cref="ColumnCells"/> merges cells.</summary>
    public int Slot { get; set; }

    /// <summary>False spares a lookup in the <see cref="HashCache"/>.</summary>
    public bool HasCachedParts { get; set; }

    /// <summary>Caches the data of the declared type.</summary>
    public HashedType? Type { get; set; }

    public Column Items => field ??= new(
        this, ItemsName, Declared.Kind == TypeKind.Collection ? Declared.Collection.Item : Undeclared, kind: null, isConverted: false);

    public Column Numbers => field ??= new(this, name: 1, Undeclared, ColumnKind.EnumNumber, isConverted: false);

    /// <summary>The columns of the members of <see cref="Type"/>, in their order.</summary>
    public Column[] Members => field ??= CreateMembers(Type!);

    private StateMember? Member { get; set; }

    private NestedAssignments Assignments => field ??= new(Member!, Parent!.Declared.Type);

    /// <summary>Hashes a stored name. Json.NET ignores its case.</summary>
    public static uint NameOf(string stored) => NameOf(Fingerprint.OfText(stored.ToUpperInvariant()));

    public Column Subtype(HashedType type, HashedTypes types)
    {
        foreach (var child in Children)
        {
            if (child.Kind == ColumnKind.Subtype && child.Type == type)
                return child;
        }

        var isConverted = type.IsConverted || types.Of(Declared).IsConverted;
        return new(this, HashedType.StoredNameOf(type.Model.Type), type.Model, ColumnKind.Subtype, isConverted) { Type = type };
    }

    public Column Detail(ulong shape)
    {
        var name = NameOf(TypeName + shape);
        foreach (var child in Children)
        {
            if (child.Kind == ColumnKind.Detail && child.Name == name)
                return child;
        }

        return new(this, name, Undeclared, ColumnKind.Detail, isConverted: false);
    }

    private static uint NameOf(ulong hash) => Math.Max(Fingerprint.Fold(hash) >> (32 - StateOutline.NameBits), 1);

    private static ColumnKind KindOf(TypeModel declared) => declared.Kind switch
    {
        TypeKind.Scalar => KindOfScalar(declared.Type),
        TypeKind.Collection => declared.Collection.Order == ItemOrder.None ? ColumnKind.Unordered : ColumnKind.Ordered,
        TypeKind.Composite when declared.Type.IsAbstract || declared == Undeclared => ColumnKind.Open,
        TypeKind.Composite when KnownTypes.DefinitionOf(declared.Type) == typeof(KeyValuePair<,>) => ColumnKind.Pair,
        TypeKind.Composite when !declared.FingerprintPlan.IsOpaque => ColumnKind.Object,
        _ => ColumnKind.Other,
    };

    private static ColumnKind KindOfScalar(Type type) => System.Type.GetTypeCode(type) switch
    {
        _ when type.IsEnum => ColumnKind.Enum,
        (>= TypeCode.SByte and <= TypeCode.UInt64) or TypeCode.Decimal => ColumnKind.Number,
        TypeCode.String => ColumnKind.Text,
        TypeCode.Boolean => ColumnKind.Boolean,
        TypeCode.Double => ColumnKind.Double,
        TypeCode.DateTime => ColumnKind.DateTime,
        _ when type == typeof(Guid) => ColumnKind.Guid,
        _ when type == typeof(DateTimeOffset) => ColumnKind.DateTimeOffset,
        _ when type == typeof(BigInteger) || type == typeof(Int128) || type == typeof(UInt128) => ColumnKind.Number,
        _ => ColumnKind.Other,
    };

    private static bool HasBaseType(Type type) =>
        type.GetInterfaces().Append(type.BaseType).Any(static one => one is not null && !KnownTypes.IsLibrary(one));

    private bool MayAssign(Type type, StateMember nested) =>
        (Member is not null && Assignments.Contains(type, nested)) || Parent?.MayAssign(type, nested) == true;

    private Column[] CreateMembers(HashedType type)
    {
        var members = Array.ConvertAll(type.Members, member => new Column(
            this, member.Name, member.Access.Model, member.IsIgnored ? ColumnKind.Retired : null, type.IsConverted || member.IsConverted));
        foreach (var (column, member) in members.Zip(type.Members))
        {
            column.Member = member.Access;
            if (Nullable.GetUnderlyingType(member.Access.Type) is not null)
                column.Nulls = new Column(column, name: 1, Undeclared, ColumnKind.Nulls, isConverted: false);
        }

        if (Kind == ColumnKind.Object && Declared.FingerprintPlan.HasShape && HasBaseType(Declared.Type))
            _ = new Column(this, HashedType.StoredNameOf(Declared.Type), Undeclared, ColumnKind.DeclaredType, isConverted: false);
        foreach (var name in type.RetiredNames())
            _ = new Column(this, name, Undeclared, ColumnKind.Retired, isConverted: false);
        return members;
    }
}
