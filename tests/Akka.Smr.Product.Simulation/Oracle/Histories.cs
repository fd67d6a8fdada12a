namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>
/// Decides which answers each history must honor. History 0 begins with the run, and history n with the nth fork. An answer that may come
/// from a history that a fork has abandoned binds no later one, unless the fork's report says that it was kept.
/// </summary>
internal sealed class Histories(IReadOnlyList<Fork> forks, IReadOnlyList<Part> parts)
{
    private readonly Dictionary<Fork, TimeSpan> _provenKept = [];

    /// <summary>The forks that concern the workload. A recovery leaves intact groups alone.</summary>
    public IReadOnlyList<Fork> Forks { get; } =
    [
        .. forks.Where(fork => fork.Kind != ForkKind.Recovery || fork.EndedAt is null
            || parts.Any(part => fork.Damaged.Contains(part.Name) || fork.Kept.Keys.Any(group => group.Split('.')[0] == part.Name))),
    ];

    public int Last => Forks.Count;

    /// <summary>Returns the last history that may have answered at a time.</summary>
    public int LatestAt(TimeSpan time) => Forks.Count(fork => fork.StartedAt <= time);

    /// <summary>Returns the first history that a request may reach if it is sent at a time.</summary>
    public int EarliestAt(TimeSpan time) => Forks.Count(fork => fork.EndedAt <= time);

    /// <summary>Returns true if a history must agree with an attempt's answer.</summary>
    public bool Binds(Attempt attempt, int history) => LatestAt(attempt.AnsweredAt) <= history
        && attempt.Operation.Steps.All(step => IsIntact(step.List, history))
        && Forks.Take(history).Skip(EarliestAt(attempt.SentAt)).All(fork => Keeps(fork, attempt));

    /// <summary>Returns true if some history must agree with both answers.</summary>
    public bool BindTogether(Attempt first, Attempt second) =>
        Enumerable.Range(0, Last + 1).Any(history => Binds(first, history) && Binds(second, history));

    /// <summary>Returns false if an operator has accepted arbitrary losses in a list, on the way to a history.</summary>
    public bool IsIntact(ListId list, int history) => !Forks.Take(history).Any(fork =>
        !(fork.EndedAt <= list.CreatedAt) && parts.Any(part => fork.Damaged.Contains(part.Name)));

    /// <summary>Records that a fork's cut has a write that was sent at a time. It then has all writes acknowledged before.</summary>
    public void CutIncludes(Fork fork, TimeSpan sentAt)
    {
        if (fork.Kind != ForkKind.Recovery && sentAt > _provenKept.GetValueOrDefault(fork))
            _provenKept[fork] = sentAt;
    }

    private bool Keeps(Fork fork, Attempt attempt) =>
        attempt.AnsweredAt < fork.KeptBefore || attempt.AnsweredAt < _provenKept.GetValueOrDefault(fork)
        || (attempt.Answer.Entry is ( > 0, > 0) entry && fork.Kept.TryGetValue(attempt.Operation.Steps[0].List.Part, out var end)
            && entry.Index <= end.Index && entry.Term <= end.Term);
}
