using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>
/// Mixes typed calls into the requests of one region. Clients compete to edit the version that they have read. Each call names its first
/// value in its metadata, so that a reader of the feed can judge the metadata of every event.
/// </summary>
internal sealed class CallWorkload : RegionWorkload
{
    public const string User = "user";

    private const string Region = "desks";
    private const string Correlation = "correlation";
    private const string Causation = "causation";

    // The user of the call that has sent each value.
    private readonly Dictionary<int, string> _users = [];

    public CallWorkload(IRun run)
        : base(run, listsPerPart: 3, new Part(Region, IsRegion: true)) => Project(Region, CheckMetadata);

    protected override Task Operate(Host host, ListId list) => Random.Next(8) switch
    {
        < 3 => InPlaceOf(ticks: 2, Compete(host, list)),
        3 => Execute(host, list, seen: null),
        4 => Commit(host, [.. Lists.Where(one => one == list || Random.Chance(0.7))]),
        _ => base.Operate(host, list),
    };

    private async Task Compete(Host host, ListId list)
    {
        var startedAt = Clients.Now;
        if (await Query(host, list) is not { } seen)
            return;
        for (var count = 2; count > 0 && !Clients.IsStopped && Run.Pick(Random) is { } other; count--)
        {
            Clients.Watch(Execute(other, list, seen with { At = startedAt }));
            await Clients.Stagger();
        }
    }

    private async Task<Seen?> Query(Host host, ListId list)
    {
        var version = AggregateVersion.None;
        var read = await Clients.Send(host, new Operation("typed query", [new Step(list)]), async _ =>
        {
            var result = await host.Smr.Aggregates(Region).Query<Numbers>(list.Name, new ReadList(list.Name), ReadConsistency.Linearizable);
            version = result.Version;
            return AnswerOf(list, result);
        });
        return read.Answer is { IsDone: true, Lists: [{ } values] } ? new Seen(version, values) : null;
    }

    private Task Execute(Host host, ListId list, Seen? seen)
    {
        var append = Clients.NextAppend(list, mayCancel: false);
        object command = Random.Chance(0.15) ? new AppendSlowly(append, Random.Next(60)) : append;
        var metadata = MetadataFor(append.Values);
        var operation = ClientPool.CommandOf($"typed command at {seen?.Version}", list, append);
        return Random.Chance(0.5) ? Keys.Send(host, operation, Send) : Clients.Send(host, operation, through => Send(through, key: null));

        async Task<Answer> Send(Host through, string? key)
        {
            var first = operation.Decided;
            var result = await through.Smr.Aggregates(Region)
                .Execute<Numbers>(list.Name, command, new() { IfVersion = seen?.Version, Key = key, Metadata = metadata });
            if (result.Failure == SmrFailure.Conflict)
                return Conflict(operation, list, seen, first);
            if (result.IsDone && seen is not null && !result.Value!.ToArray().SequenceEqual([.. seen.Values, .. append.Values]))
                Run.Fail(Violations.Token, $"{operation} has expected [{Numbers.Of(seen.Values).Text}], and got {result}.");
            CheckFailure(append, result.Failure, result.RefusalValue, result.Detail);
            return AnswerOf(list, result);
        }
    }

    /// <summary>A key does not store a conflict, so it concerns only this attempt.</summary>
    private Answer Conflict(Operation operation, ListId list, Seen? seen, Attempt? first)
    {
        Run.Count("typed command in conflict");
        if (seen is null)
            Run.Fail(Violations.Token, $"{operation} has a conflict, although it expects no version.");
        else if (first is not null && !Clients.HasForkedSince(first.SentAt))
            Run.Fail(Violations.RetryDiffers, $"A retry of {operation} has a conflict.");
        else
            Clients.Watch(CheckChanged(seen));
        return new Answer(SmrOutcome.Rejected);

        async Task CheckChanged(Seen expected)
        {
            var now = Run.Pick(Random) is { } host ? await Query(host, list) : null;
            if (now?.Version == expected.Version && !Clients.HasForkedSince(expected.At))
                Run.Fail(Violations.Token, $"{operation} has a conflict, although its list has not changed.");
        }
    }

    private Task<Attempt> Commit(Host host, List<ListId> lists)
    {
        var appends = lists.ConvertAll(list => Clients.NextAppend(list, mayCancel: false));
        var transaction = appends.Aggregate(
            host.Smr.Transaction().WithMetadata(MetadataFor([.. appends.SelectMany(static append => append.Values)])),
            static (before, append) => before.Execute(Region, append.List, append));
        var operation = new Operation("transaction with metadata", [.. lists.Zip(appends, ClientPool.StepOf)]);
        return Clients.Send(host, operation, async _ =>
        {
            var result = await transaction.Commit();
            var replies = new int[]?[lists.Count];
            foreach (var (step, reply) in result.Replies.Index())
                replies[step] = ((Numbers)reply!).ToArray();
            if (result is { Outcome: SmrOutcome.Failed, FailedStep: { } failed })
            {
                replies[failed] = Numbers.InRefusal(result.Detail);
                CheckFailure(appends[failed], result.Failure, result.RefusalValue, result.Detail);
            }

            return new Answer(result.Outcome, replies) { Rejection = result.Rejection, Unknown = result.Unknown, Detail = result.Detail };
        });
    }

    private Dictionary<string, string> MetadataFor(int[] values)
    {
        var user = $"u{values[0]}";
        foreach (var value in values)
            _users[value] = user;
        return new() { [User] = user, [Correlation] = user };
    }

    private Answer AnswerOf(ListId list, AggregateResult<Numbers> result)
    {
        if (result.IsDone)
            Clients.Log.Means($"{result.Version} of {list}", result.Value!.Text);
        return new Answer(result.Outcome, result.IsDone ? result.Value!.ToArray() : Numbers.InRefusal(result.Detail))
        {
            Identity = $"{result.Version} {result.Failure}",
            Rejection = result.Rejection,
            Unknown = result.Unknown,
            Detail = result.Detail,
        };
    }

    private void CheckFailure(Append append, SmrFailure failure, object? value, string? detail)
    {
        if (Numbers.InRefusal(detail) is not { } list)
            return;
        Run.Count($"typed failure: {failure}");
        var (kind, expected) = append.Kind == AppendKind.MayRefuse ? (SmrFailure.Refused, Numbers.Of(list)) : (SmrFailure.Threw, null);
        if (failure != kind || !Equals(value, expected))
            Run.Fail(Violations.Failure, $"{append} has the failure {failure} with the value {value}: {detail}");
    }

    /// <summary>The value of a timer or of an effect's result is the negation of the value that has caused it.</summary>
    private void CheckMetadata(AggregateEvent stored)
    {
        var (value, actual) = (((Appended)stored.Event).Value, stored.Metadata);
        var user = _users.GetValueOrDefault(Math.Abs(value));
        var hasCause = actual.GetValueOrDefault(Causation, "").StartsWith($"{Region}/{stored.AggregateId}/", StringComparison.Ordinal);
        var hasOwnEntries = actual.GetValueOrDefault(User) == user && actual.GetValueOrDefault(Correlation) == user;
        var isComplete = hasOwnEntries && (value > 0 ? actual.Count == 2 : actual.Count == 3 && hasCause);

        // A plain command that cancels a timer appends that timer's value itself.
        var mayBePlain = user is null || Clients.CancelledTimers.Contains(-value);
        if (isComplete)
            Run.Count($"metadata of a {(value < 0 ? "follow-up" : stored.TransactionId is null ? "command" : "transaction")}");
        else if (actual.Count > 0 || !mayBePlain)
            Run.Fail(Violations.Metadata, $"The value {value} of {user ?? "a plain command"} has [{string.Join(", ", actual)}].");
    }

    private sealed record Seen(AggregateVersion Version, int[] Values)
    {
        public TimeSpan At { get; init; }
    }
}
