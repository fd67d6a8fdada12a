using Akka.Actor;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>
/// Books to single purses, and moves money between two with transactions and with effects. Each operation has a session, and is retried
/// through random nodes of the given sites until it is acknowledged.
/// </summary>
internal sealed class PurseWorkload(SimulatedWorld world, TwoSites sites)
{
    private const int MaxOpen = 20;

    private readonly SeededRandom _random = world.RandomOf("purses");
    private readonly List<Operation> _operations = [];
    private readonly (string Region, string Id)[] _purses =
        [.. Enumerable.Range(0, 16).Select(number => (sites.Regions[number % sites.Regions.Count], $"purse-{number}"))];

    private IReadOnlyList<string> _targets = [];
    private int _run;

    private enum Kind
    {
        Booking,
        Transaction,
        Payment,
    }

    public int Acknowledged => _operations.Count(static operation => operation.AcknowledgedAt is not null);

    private int Open => _operations.Count(static operation => operation.IsOpen);

    /// <summary>Sends operations to these sites until <see cref="Stop"/> or <see cref="Abandon"/>.</summary>
    public void Start(params string[] targets)
    {
        _targets = targets;
        Continue(++_run);
    }

    /// <summary>Starts no further operation, and waits until all are acknowledged.</summary>
    public void Stop()
    {
        _run++;
        sites.Until("all operations are acknowledged", () => $"{_operations.Find(static one => one.IsOpen)}", () => Open == 0);
    }

    /// <summary>Stops all retries. Operations that were not acknowledged before a time may be absent from now on.</summary>
    public void Abandon(DateTimeOffset? cut = null)
    {
        _run++;
        foreach (var operation in _operations)
        {
            operation.IsOpen = false;
            operation.MayBeLost |= cut is not null && !(operation.AcknowledgedAt < cut);
        }
    }

    /// <summary>
    /// Waits until a site has every operation in all of its purses or in none. Checks that no operation is missing or repeated. Returns the
    /// number of operations that were lost.
    /// </summary>
    public int Verify(string site, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        var (found, problem) = ((ILookup<int, Book>)null!, "");
        sites.Until($"{site} has whole operations", () => problem, () =>
        {
            var replies = _purses.Select(purse => sites.Ask(
                _random.Pick(sites.Running(site)), purse.Region, purse.Id, new SmrQuery(new GetBookings(), consistency))).ToList();
            if (replies.OfType<Status.Failure>().FirstOrDefault() is { } failure)
            {
                problem = failure.Cause.Message;
                return false;
            }

            found = replies.Cast<Bookings>().SelectMany(static purse => purse.All).ToLookup(static book => book.Operation);
            var wrong = _operations.Find(one => found[one.Number].Count() is var parts
                && parts != (one.Kind == Kind.Booking ? 1 : 2) && !(parts == 0 && one.MayBeLost));
            problem = wrong is null ? "" : $"{wrong} has these parts: {string.Join(", ", found[wrong.Number])}";
            return wrong is null;
        });
        Assert.Equal(0, found.SelectMany(static parts => parts).Sum(static book => book.Amount));
        foreach (var kept in _operations.Where(one => found.Contains(one.Number)))
            kept.MayBeLost = false;
        return _operations.Count - found.Count;
    }

    private void Continue(int run) => world.After(TimeSpan.FromMilliseconds(5 + _random.Next(115)), "clients", () =>
    {
        if (run != _run)
            return;
        if (Open < MaxOpen)
        {
            var from = _random.Next(_purses.Length);
            var to = (from + 1 + _random.Next(_purses.Length - 1)) % _purses.Length;
            _operations.Add(new Operation(_operations.Count + 1, _random.Pick(Enum.GetValues<Kind>()), from, to, 1 + _random.Next(99)));
            Retry(_operations[^1]);
        }

        Continue(run);
    });

    private void Retry(Operation operation)
    {
        if (!operation.IsOpen)
            return;
        if (sites.Running(_random.Pick(_targets)) is [_, ..] nodes)
            Attempt(operation, _random.Pick(nodes));
        world.After(TimeSpan.FromMilliseconds(_random.Pick([300, 1500])), "retry", () => Retry(operation));
    }

    private void Attempt(Operation operation, string node)
    {
        var (number, amount, from, to) = (operation.Number, operation.Amount, _purses[operation.From], _purses[operation.To]);
        if (operation.Kind != Kind.Transaction)
        {
            object command = operation.Kind == Kind.Booking ? new Book(number, 0) : new Pay(number, amount, to.Region, to.Id);
            sites.Tell(node, from.Region, from.Id, new SmrCommand(command, $"client {number}", 1), reply => OnResult(reply is int));
            return;
        }

        _ = sites.On(node).Transaction($"client {number}", 1)
            .Execute(from.Region, from.Id, new Book(number, -amount)).Execute(to.Region, to.Id, new Book(number, amount)).Commit()
            .ContinueWith(
                task => OnResult(task.Result.IsDone), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
                    TaskScheduler.Default);

        void OnResult(bool isDone)
        {
            if (isDone)
                (operation.AcknowledgedAt, operation.IsOpen) = (operation.AcknowledgedAt ?? (SimulatedWorld.Epoch + world.Now), false);
        }
    }

    private sealed record Operation(int Number, Kind Kind, int From, int To, int Amount)
    {
        public bool IsOpen { get; set; } = true;

        public DateTimeOffset? AcknowledgedAt { get; set; }

        public bool MayBeLost { get; set; }
    }
}
