using Akka.Smr.Aggregates.Tests.Examples;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Serializability;

/// <summary>
/// Transfers money between a few accounts in two regions, and reads all accounts together meanwhile. Some transfers have three parties, and
/// some empty an account on the condition that it is unchanged since a read.
/// </summary>
internal sealed class BankWorkload(SimulatedWorld world, TwoRegions regions)
{
    private const int Opening = 100;

    private static readonly (string Region, string Id)[] Accounts =
        [.. Enumerable.Range(0, 8).Select(static number => (TwoRegions.Names[number % 2], $"account-{number}"))];

    private readonly SeededRandom _random = world.RandomOf("bank");
    private readonly TransactionCalls _calls = new(world, regions);
    private readonly List<(ClientCall Call, Booking[] Bookings)> _transfers = [];
    private readonly List<ClientCall> _audits = [];
    private bool _isStopped;

    public void Start()
    {
        regions.Retry(smr => Declare(smr.Transaction("opening", 1), Accounts.Select(static (_, i) => new Booking(i, Opening))).Commit());
        Continue();
    }

    /// <summary>Stops the clients, and checks every read and the final balances. Returns a summary.</summary>
    public string StopAndVerify()
    {
        _isStopped = true;
        regions.Until("all transfers have an outcome", () => _calls.Open == 0);
        world.RunFor(TimeSpan.FromSeconds(12));
        regions.Settle();
        _audits.Add(_calls.Await("final audit", ReadAll));

        var audits = _audits.FindAll(static audit => audit.Outcome == KnownOutcome.Committed);
        foreach (var audit in audits)
        {
            var balances = audit.Result!.Replies.Cast<int>().ToList();
            Assert.True(
                balances.Sum() == Opening * Accounts.Length && balances.Min() >= 0,
                $"Seed {world.Seed}: the {audit.Name} shows a total of {balances.Sum()}: {string.Join(", ", balances)}.");
        }

        Assert.Empty(_calls.Violations);
        var done = _transfers.FindAll(static transfer => transfer.Call.Outcome == KnownOutcome.Committed);
        var bookings = done.SelectMany(static transfer => transfer.Bookings).ToLookup(static booking => booking.Account);
        Assert.Equal(
            Accounts.Select((_, i) => Opening + bookings[i].Sum(static booking => booking.Amount)), audits[^1].Result!.Replies.Cast<int>());
        foreach (var (call, _) in done.Where(static transfer => transfer.Bookings[0].Expected is not null))
            Assert.True(call.Result!.Reply<int>(1) == 0, $"The {call.Name} has not emptied its account, which therefore had changed.");

        var summary = $"{done.Count} of {_transfers.Count} transfers, {audits.Count} of {_audits.Count} audits, "
            + $"{_calls.RepeatedResults} repeated results, {regions.Layouts} layouts, {world.Now}";
        Assert.True(done.Count >= 20 && done.Count < _transfers.Count && audits.Count >= 5, $"The run proves little: {summary}");
        return summary;
    }

    private static Task<TransactionResult> ReadAll(Smr smr) =>
        smr.ReadTogether(Accounts.Select(static account => (account.Region, account.Id, (object)new GetBalance())));

    private static AggregateTransaction Declare(AggregateTransaction transaction, IEnumerable<Booking> bookings)
    {
        foreach (var (account, amount, expected) in bookings)
        {
            var (region, id) = Accounts[account];
            transaction = (expected is { } version ? transaction.Expect(region, id, version) : transaction)
                .Execute(region, id, amount < 0 ? new Withdraw(-amount) : new Deposit(amount));
        }

        return transaction;
    }

    private void Continue() => world.After(_random.Next(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(160)), "clients", () =>
    {
        if (_isStopped)
            return;
        if (_calls.Open < 15)
            SendCall();
        Continue();
    });

    private void SendCall()
    {
        var (from, to, third, amount) = (AnyAccount(), AnyAccount(), AnyAccount(), 1 + _random.Next(60));
        switch (_random.Next(10))
        {
            case 0:
                _calls.Plain(Accounts[from].Region, Accounts[from].Id, new Deposit(0));
                break;
            case < 3:
                _audits.Add(_calls.Once("audit", ReadAll, read =>
                {
                    var balance = read.Reply<int>(from);
                    if (!_isStopped && amount % 2 == 0)
                        Transfer(new Booking(from, -balance, read.Versions[from]), new Booking(to, balance));
                }));
                break;
            case < 5:
                Transfer(new Booking(to, amount), new Booking(from, -amount - 1), new Booking(third, 1));
                break;
            default:
                Transfer(new Booking(from, -amount), new Booking(to, amount));
                break;
        }
    }

    private int AnyAccount() => _random.Next(Accounts.Length);

    private void Transfer(params Booking[] bookings) => _transfers.Add((_calls.InSession(empty => Declare(empty, bookings)), bookings));

    private sealed record Booking(int Account, int Amount, AggregateVersion? Expected = null);
}
