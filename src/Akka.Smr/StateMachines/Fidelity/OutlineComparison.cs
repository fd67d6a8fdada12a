namespace Akka.Smr.StateMachines.Fidelity;

/// <summary>
/// Compares the outlines of two states whose types differ. Columns with the same name and kind must have the same hash. A member that only
/// one side has must be unset there, or retired on the other side. Everything else is skipped, as are the hashes that depend on it.
/// </summary>
/// <param name="isDeclaredHere">Tells whether this process has a subtype with a stored name, which therefore was not renamed.</param>
internal sealed class OutlineComparison(Func<uint, bool> isDeclaredHere)
{
    private static readonly Result Different = new(Differs: true, IsPartial: false, SkippedLevels: 0);
    private static readonly Result Partial = new(Differs: false, IsPartial: true, SkippedLevels: 0);

    public bool Differs(StateOutline logged, StateOutline own) => logged.Name == own.Name && Compare(logged, own).Differs;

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

    private Result Compare(StateOutline logged, StateOutline own)
    {
        if (!AreAlike(logged, own))
            return Skip(logged) | Skip(own);
        if (own.Kind == ColumnKind.Recursion)
            return Partial;

        var inner = own.Kind == ColumnKind.Pair ? CompareEntries(logged, own) : CompareChildren(logged, own);
        if (inner.SkippedLevels > 0)
            return Partial with { SkippedLevels = inner.SkippedLevels - 1 };

        // The hash of an unordered collection tells which values are in the same item, so it covers all their columns.
        if (logged.Hash == own.Hash || (own.Kind is ColumnKind.Unordered or ColumnKind.Pair && inner.IsPartial))
            return inner;
        var mayBeRenamed = own.Kind != ColumnKind.Subtype && IsRenamable(logged, own);
        return inner | (mayBeRenamed ? Partial with { Differs = NumbersDiffer(logged, own) } : Different);
    }

    private Result CompareEntries(StateOutline logged, StateOutline own)
    {
        if (logged.Children is not [var loggedKey, var loggedValue] || own.Children is not [var ownKey, var ownValue])
            return CompareChildren(logged, own);
        var (keys, values) = (Compare(loggedKey, ownKey), Compare(loggedValue, ownValue));
        return keys.IsPartial
            ? keys | Skip(loggedValue) | Skip(ownValue) | (!values.IsPartial && logged.Hash != own.Hash ? Different : Partial)
            : keys | values;
    }

    private Result CompareChildren(StateOutline logged, StateOutline own)
    {
        var (theirs, ours) = (logged.Children.FindAll(static one => !IsNumber(one)), own.Children.FindAll(static one => !IsNumber(one)));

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
                result |= Partial | Skip(one) | Skip(renamed);
        }

        foreach (var single in theirs.Concat(ours))
            result |= NeedsCounterpart(single) ? Different | Partial : Skip(single);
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
