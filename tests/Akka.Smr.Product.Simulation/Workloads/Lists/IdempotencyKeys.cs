using Akka.Smr.Product.Simulation.Oracle;

namespace Akka.Smr.Product.Simulation.Workloads.Lists;

/// <summary>Sends operations with idempotency keys. It also looks keys up, and uses them again for other requests.</summary>
internal sealed class IdempotencyKeys(ClientPool clients, string part)
{
    private readonly List<(string Key, Operation First)> _used = [];
    private readonly HashSet<string> _reused = [];
    private readonly int _seconds = clients.Run.Choose($"{part} key retention", 4, 3600);

    /// <summary>The limits of keys and sessions, for a group's section.</summary>
    public string Settings => $$"""
        idempotency-key-retention = {{_seconds}} s
        sessions {
          expire-after = {{(_seconds < 60 ? 5 : clients.Run.Choose($"{part} session expiry", 8, 3600))}} s
          window-commands = {{clients.Run.Choose($"{part} session window", 16, 1024)}}
          max-reply-bytes = 64 KiB
        }
        """;

    // A fault can delay a retry by more than the short retention, after which it would rightly run again.
    public bool AreRetained => _seconds > 60;

    /// <summary>Sends an operation with a key that belongs to its first list.</summary>
    public async Task Send(Host host, Operation operation, Func<Host, string, Task<Answer>> send)
    {
        var earlier = _used.FindAll(used => used.First.Steps[0].List == operation.Steps[0].List && used.First.Decided is not null);
        if (earlier.Count > 0 && clients.Random.Chance(0.35))
        {
            var (old, first) = clients.Random.Pick(earlier);
            _reused.Add(old);
            if (await clients.Send(host, operation, through => send(through, old)) is { Answer.IsFinal: true } accepted)
                clients.Log.Contradictions.Add(new Contradiction(first.Decided!, accepted, Violations.AppliedTwice));
            return;
        }

        var key = $"key-{clients.NextValue()}";
        if (AreRetained)
            _used.Add((key, operation));
        await (AreRetained ? clients.SendWithRetries(operation, Attempt) : clients.Send(host, operation, Attempt));

        async Task<Answer> Attempt(Host through)
        {
            var answer = await send(through, key);
            if (answer.Rejection == SmrRejection.KeyReused && !_reused.Contains(key))
                clients.Run.Fail(Violations.RetryDiffers, $"{operation} was taken for another request: {answer.Detail}");
            return answer;
        }
    }

    /// <summary>Repeats a command on a list of its own until after its key has expired. It may run once in each retention.</summary>
    public async Task RetryPastExpiry(Func<Host, Append, string, Task<Answer>> send)
    {
        var (start, value, runs) = (clients.Now, clients.NextValue(), 1);
        var append = new Append($"expiring-{value}", [value]);
        foreach (var retentions in new[] { 0, 0.8, 0.3, 0 })
        {
            await clients.Delay(TimeSpan.FromSeconds(retentions * _seconds));
            if (clients.IsStopped || clients.Run.Pick(clients.Random) is not { } host)
                return;
            if (await send(host, append, append.List) is not { IsDone: true, Lists: [{ } list] } || clients.HasForkedSince(start))
                continue;

            // The margin covers the drift of a wrong clock.
            if (list.Length > 1 + ((clients.Now - start).TotalSeconds * 1.01 / _seconds))
                clients.Run.Fail(Violations.AppliedTwice, $"{append.List} has run {list.Length} times since {start}.");
            if (list.Length < runs)
                clients.Run.Fail(Violations.RetryDiffers, $"{append.List} got the reply of run {list.Length} after that of run {runs}.");
            if (list.Length > runs)
                clients.Run.Count("retry after a key's expiry");
            runs = list.Length;
        }
    }

    /// <summary>Checks that the key of a decided operation has that operation's outcome.</summary>
    public async Task LookUp(Host host, Func<ListId, string, Task<SmrResult<SmrKeyOutcome>>> lookUp)
    {
        if (_used.Count == 0 || clients.Random.Pick(_used) is not (var key, { Decided: { } decided } operation))
            return;
        var attempt = new Attempt(operation, $"lookup on {host}", clients.Now);
        var found = await lookUp(operation.Steps[0].List, key);
        (attempt.AnsweredAt, attempt.Answer) = (clients.Now, new Answer(found.Outcome) { Identity = $"{found.Value?.State}" });
        if (found.IsDone && found.Value!.State != (decided.Answer.IsDone ? SmrKeyState.Done : SmrKeyState.Failed))
            clients.Log.Contradictions.Add(new Contradiction(decided, attempt, Violations.RetryDiffers));
    }
}
