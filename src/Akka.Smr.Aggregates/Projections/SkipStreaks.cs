using System.Globalization;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Counts the events that were skipped for one error of the database, since an event of their type was last applied. Events of other types
/// end no streak, because a projection may ignore them or write them to other tables.
/// </summary>
/// <param name="Text">The stored form: <c>type:error:count</c> for each streak, with hashes for the first two.</param>
internal sealed record SkipStreaks(string Text)
{
    public const int Limit = 20;

    private const int MaxStreaks = 64;

    // The count of a streak that an operator has allowed to continue.
    private const long Unlimited = -1;

    public static SkipStreaks None { get; } = new("");

    /// <summary>Returns true if no further event of this type may be skipped for an error.</summary>
    public bool IsAtLimit(ProjectedEvent failed, string error) => CountOf(TypeOf(failed), Fnv.Hash32(error)) >= Limit;

    public SkipStreaks AfterSkip(ProjectedEvent failed, string error)
    {
        var type = TypeOf(failed);
        var hash = Fnv.Hash32(error);
        var count = CountOf(type, hash);
        var others = Parse().Where(one => (one.Type, one.Error) != (type, hash));
        return Of(others.Append(new Streak(type, hash, count == Unlimited ? Unlimited : count + 1)).TakeLast(MaxStreaks));
    }

    /// <summary>Lifts the limit that an event has reached, until its streak ends.</summary>
    public SkipStreaks AfterOperatorsSkip(ProjectedEvent skipped) =>
        Of(Parse().Select(one => one.Type == TypeOf(skipped) && one.Count >= Limit ? one with { Count = Unlimited } : one));

    public SkipStreaks AfterApplying(List<ProjectedEvent> batch)
    {
        if (Text.Length == 0)
            return this;
        var applied = batch.Where(static one => one.Content is not null).DistinctBy(static one => one.Content!.GetType())
            .Select(TypeOf).ToHashSet();
        return Of(Parse().Where(one => !applied.Contains(one.Type)));
    }

    private static long TypeOf(ProjectedEvent read) => Fnv.Hash32($"{read.Content?.GetType()}");

    private static SkipStreaks Of(IEnumerable<Streak> streaks) => new(string.Join(
        ' ', streaks.Select(static one => string.Create(CultureInfo.InvariantCulture, $"{one.Type}:{one.Error}:{one.Count}"))));

    private long CountOf(long type, long error) => Parse().FirstOrDefault(one => (one.Type, one.Error) == (type, error)).Count;

    private IEnumerable<Streak> Parse() => Text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(RowText.IntegersOf)
        .Select(static parts => new Streak(parts[0], parts[1], parts[2]));

    private readonly record struct Streak(long Type, long Error, long Count);
}
