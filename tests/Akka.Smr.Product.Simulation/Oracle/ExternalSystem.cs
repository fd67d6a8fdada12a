namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>
/// A service that deduplicates calls by key, and survives every fork. An effect with two keys would be executed twice. Of two effects with
/// one key, the second would not be executed at all.
/// </summary>
internal sealed class ExternalSystem(IRun run, ClientLog log)
{
    private readonly Dictionary<Guid, string> _keys = [];
    private readonly List<(int Value, TimeSpan At)> _executed = [];

    /// <param name="key">The idempotency key.</param>
    /// <param name="effect">Identifies the run of the handler. A lost command that is applied again starts another effect.</param>
    /// <param name="value">The first value of the step that has started the effect.</param>
    public void Call(string key, Guid effect, int value)
    {
        log.Means($"effect key {key}", $"effect {effect} of {value}");
        run.Count(_keys.ContainsKey(effect) ? "effect deduplicated" : "effect executed");
        if (_keys.TryAdd(effect, key))
            _executed.Add((value, run.World.Now));
        else if (_keys[effect] != key)
            run.Fail(Violations.AppliedTwice, $"The effect of {value} was called with the keys {_keys[effect]} and {key}.");
    }

    /// <summary>Checks that each effect that no fork can have lost belongs to a write of the final lists, and is its only one.</summary>
    public void Check(IReadOnlyDictionary<ListId, int[]> final)
    {
        var forks = log.Histories().Forks;
        var steps = from operation in log.Operations
                    from step in operation.Steps
                    where step.HasFollowUp && final.ContainsKey(step.List)
                    select (step.List, step.Values, operation.Attempts[0].SentAt);
        foreach (var (list, values, sentAt) in steps)
        {
            var count = _executed.Count(one =>
                one.Value == values[0] && forks.All(fork => one.At < fork.KeptBefore || fork.EndedAt <= sentAt));
            if (count > (final[list].Contains(values[0]) ? 1 : 0))
                run.Fail(count > 1 ? Violations.AppliedTwice : Violations.RefusedButApplied, $"{values[0]} has caused {count} effects.");
        }
    }
}
