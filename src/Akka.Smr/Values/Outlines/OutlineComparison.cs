using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Values.Outlines;

/// <summary>
/// Compares the outlines of two states whose types differ. Columns with the same name and kind must have the same hash. A member that only
/// one side has must be unset there, or retired on the other side. Everything else is skipped, as are the hashes that depend on it.
/// </summary>
/// <param name="isDeclaredHere">Tells whether this process has a subtype with a stored name, which therefore was not renamed.</param>
internal sealed class OutlineComparison(Func<uint, bool> isDeclaredHere)
{
    private static readonly Result Different = new(Differs: true, IsPartial: false, SkippedLevels: 0);
    private static readonly Result Partial = new(Differs: false, IsPartial: true, SkippedLevels: 0);

    /// <summary>True if skipped members have prevented the comparison of others: in a set item, a key or a recursive type.</summary>
    public bool HasSkippedCommonMembers { get; private set; }

    /// <summary>True if only one side has a value, which may be its type's default or derived, but may also come from a handler.</summary>
    public bool HasUnmatchedValues { get; private set; }

    /// <summary>True if values that are not retired were skipped, so that a difference may have passed.</summary>
    public bool IsIncomplete { get => field || HasSkippedCommonMembers || HasUnmatchedValues; private set; }

    /// <summary>Returns the <see cref="Column.Path"/> of each member that only this replica has.</summary>
    public static IEnumerable<ulong> ExtraPaths(StateOutline logged, StateOutline own, ulong path = 0)
    {
        var (theirs, ours) = (logged.Children.ToLookup(static one => one.Name), own.Children.ToLookup(static one => one.Name));
        var mayBeRenamed = logged.Children.Exists(one => NeedsCounterpart(one) && !ours.Contains(one.Name));
        return ours.SelectMany(named => (theirs[named.Key].ToArray(), named.ToArray()) switch
        {
            ([] or [{ Kind: ColumnKind.Retired }], [{ Kind: not ColumnKind.Retired }]) when !mayBeRenamed =>
                [Fingerprint.Append(path, named.Key)],
            ([var one], [var other]) when one.Kind == other.Kind => ExtraPaths(one, other, Fingerprint.Append(path, named.Key)),
            _ => Enumerable.Empty<ulong>(),
        });
    }

    public bool Differs(StateOutline logged, StateOutline own) =>
        (logged.Name == own.Name ? Compare(logged, own) : SkipCommon(logged, own)).Differs;

    private static Result Skip(StateOutline column) => new(Differs: false, column.Marks.HasFlag(ColumnMarks.NonZero), LevelsFedBy(column));

    /// <summary>Returns the number of enclosing columns up to the outermost one that has values from inside a column.</summary>
    private static int LevelsFedBy(StateOutline column) => column.Kind == ColumnKind.Recursion && column.Marks.HasFlag(ColumnMarks.NonZero)
        ? column.Hash
        : column.Children.Aggregate(0, static (levels, child) => Math.Max(levels, LevelsFedBy(child) - 1));

    private static bool AreAlike(StateOutline logged, StateOutline own) => logged.Kind == own.Kind && own.Kind switch
    {
        ColumnKind.Retired => false,
        ColumnKind.Recursion => logged.Hash == own.Hash,
        ColumnKind.Other => !IsRenamable(logged, own),
        _ => true,
    };

    private static bool NeedsCounterpart(StateOutline column) =>
        column.Name == Column.ItemsName || column.Kind == ColumnKind.Subtype || column.Marks.HasFlag(ColumnMarks.Filled);

    private static bool IsRenamable(StateOutline logged, StateOutline own) => (logged.Marks | own.Marks).HasFlag(ColumnMarks.Renamable);

    private static bool NumbersDiffer(StateOutline logged, StateOutline own) =>
        logged.Children.Find(IsNumber) is { } one && own.Children.Find(IsNumber) is { } other && one.Hash != other.Hash;

    private static bool IsNumber(StateOutline column) => column.Kind == ColumnKind.EnumNumber;

    /// <summary>Returns a column's children, with the members of the subtype that the other side declares in its place.</summary>
    private static List<StateOutline> ChildrenOf(StateOutline column, StateOutline other) =>
        [.. column.Children.Where(static one => !IsNumber(one)).SelectMany(one => IsDeclaredBy(other, one) ? one.Children : [one])];

    private static bool IsDeclaredBy(StateOutline column, StateOutline subtype) =>
        subtype.Kind == ColumnKind.Subtype && subtype.Name == column.DeclaredType;

    private static bool IsNarrowed(StateOutline wide, StateOutline narrow) => wide.Children.Exists(one => IsDeclaredBy(narrow, one));

    /// <summary>True if a null may stand for the other side's default, and the column's hash tells the two apart.</summary>
    private static bool HasNullForDefault(StateOutline nullable, StateOutline other) =>
        nullable.Kind <= ColumnKind.Enum && other.Nulls is null && nullable.Nulls?.Marks.HasFlag(ColumnMarks.NonZero) == true;

    // The only child of a scalar has its values, to which neither a null nor a zero contributes.
    private static bool ScalarsDiffer(StateOutline nullable, StateOutline other) =>
        !nullable.Nulls!.Marks.HasFlag(ColumnMarks.Renamable) && other.Children is [var values]
        && (nullable.Children is [var own] ? own.Name == values.Name && own.Hash != values.Hash : values.Hash != 0);

    // Neither a null nor the default of a struct contributes to the columns of its numbers, texts and dates.
    private static bool MembersDiffer(StateOutline logged, StateOutline own) =>
        own.Kind == ColumnKind.Object && logged.DeclaredType == own.DeclaredType
        && logged.Children.Concat(own.Children).All(static one => LevelsFedBy(one) == 0)
        && logged.Children.GroupBy(static one => one.Name).Any(named =>
            (named.ToList(), own.Children.FindAll(child => child.Name == named.Key)) is ([var theirs], [var ours])
            && theirs.Kind == ours.Kind && (ours.Kind >= ColumnKind.Number ? theirs.Hash != ours.Hash : MembersDiffer(theirs, ours)));

    private Result SkipCommon(StateOutline logged, StateOutline own)
    {
        var skipped = Skip(logged) | Skip(own);
        IsIncomplete |= skipped.IsPartial && logged.Kind != ColumnKind.Retired && own.Kind != ColumnKind.Retired;
        return skipped;
    }

    private Result Compare(StateOutline logged, StateOutline own)
    {
        if (IsNarrowed(logged, own) || IsNarrowed(own, logged))
        {
            // A subtype adds a level, so the recursions of the two sides do not correspond.
            return logged.Children.Concat(own.Children).Any(static one => LevelsFedBy(one) > 0)
                ? Partial | SkipCommon(logged, own)
                : Partial with { Differs = logged.Hash != own.Hash } | CompareChildren(logged, own);
        }

        if (!AreAlike(logged, own))
            return SkipCommon(logged, own);

        // A recursion of zero levels stands for paths above the limit.
        IsIncomplete |= own is { Kind: ColumnKind.Recursion, Hash: 0 };
        if (own.Kind == ColumnKind.Recursion)
            return Partial;
        var (nullable, other) = own.Nulls is null ? (logged, own) : (own, logged);
        if (HasNullForDefault(nullable, other))
            return Partial with { Differs = ScalarsDiffer(nullable, other) || MembersDiffer(logged, own) } | SkipCommon(logged, own);

        var inner = own.Kind == ColumnKind.Pair ? CompareEntries(logged, own) : CompareChildren(logged, own);
        HasSkippedCommonMembers |= inner.SkippedLevels > 0 || (own.Kind is ColumnKind.Unordered or ColumnKind.Pair && inner.IsPartial);
        if (inner.SkippedLevels > 0)
            return Partial with { SkippedLevels = inner.SkippedLevels - 1 };
        if (other.Nulls is { } nulls && nulls.Hash != nullable.Nulls!.Hash)
            inner |= Different;

        // The hash of an unordered collection tells which values are in the same item, so it covers all their columns.
        if (logged.Hash == own.Hash || (own.Kind is ColumnKind.Unordered or ColumnKind.Pair && inner.IsPartial))
            return inner;
        var mayBeRenamed = own.Kind != ColumnKind.Subtype && IsRenamable(logged, own);
        IsIncomplete |= mayBeRenamed;
        return inner | (mayBeRenamed ? Partial with { Differs = NumbersDiffer(logged, own) } : Different);
    }

    private Result CompareEntries(StateOutline logged, StateOutline own)
    {
        if (logged.Children is not [var loggedKey, var loggedValue] || own.Children is not [var ownKey, var ownValue])
            return CompareChildren(logged, own);
        var keys = Compare(loggedKey, ownKey);
        if (!keys.IsPartial || own.IgnoresKeys)
            return keys | Compare(loggedValue, ownValue);
        var values = Compare(loggedValue.WithoutKeys(), ownValue.WithoutKeys());
        return keys | values | Skip(loggedValue) | Skip(ownValue) | (!values.IsPartial && logged.Hash != own.Hash ? Different : Partial);
    }

    private Result CompareChildren(StateOutline logged, StateOutline own)
    {
        var (theirs, ours) = (ChildrenOf(logged, own), ChildrenOf(own, logged));

        // Several columns may have one name, so those that agree are paired first.
        var byName = theirs.Join(ours, static one => one.Name, static one => one.Name, (one, other) => (one, other, Compare(one, other)));
        var result = default(Result);
        foreach (var (one, other, compared) in byName.OrderBy(static pair => (pair.Item3.Differs, pair.Item3.IsPartial)).ToList())
        {
            if (theirs.Contains(one) && ours.Remove(other) && theirs.Remove(one))
                result |= compared;
        }

        // A binder or a converter can rename without a declaration.
        foreach (var one in theirs.ToList())
        {
            if (ours.Find(other => IsRenamed(one, other)) is { } renamed && ours.Remove(renamed) && theirs.Remove(one))
                result |= Partial | SkipCommon(one, renamed);
        }

        foreach (var single in theirs.Concat(ours))
        {
            HasUnmatchedValues |= single.Kind != ColumnKind.Retired && Skip(single).IsPartial;
            result |= NeedsCounterpart(single) ? Different | Partial : Skip(single);
        }

        return result;
    }

    private bool IsRenamed(StateOutline logged, StateOutline own) =>
        logged.Kind == own.Kind && (NeedsCounterpart(logged) || NeedsCounterpart(own)) && !Compare(logged, own).Differs
        && (own.Kind != ColumnKind.Subtype || (IsRenamable(logged, own) && !isDeclaredHere(logged.Name)));

    /// <summary>The result for two columns and their descendants.</summary>
    /// <param name="Differs">True if no permitted change explains a difference.</param>
    /// <param name="IsPartial">True if values were skipped or renamed, so that a hash of all of them may differ.</param>
    /// <param name="SkippedLevels">The number of enclosing columns that are not comparable, because a recursion was skipped.</param>
    private readonly record struct Result(bool Differs, bool IsPartial, int SkippedLevels)
    {
        public static Result operator |(Result left, Result right) =>
            new(left.Differs || right.Differs, left.IsPartial || right.IsPartial, Math.Max(left.SkippedLevels, right.SkippedLevels));
    }
}
