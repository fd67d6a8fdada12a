using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>A node of a region of accounts, with its clients.</summary>
internal sealed class BankNode : PlainNode, IBankClient
{
    /// <summary>A second region, for the loads with keys. It is started if it is configured.</summary>
    public const string KeyedRegion = "keyed";

    private const int AccountsPerSample = 20_000;
    private const int MaxRetries = 3;

    private static readonly Booking Withdrawal = new(-1);
    private static readonly Booking Credit = new(1);

    private readonly IActorRef _accounts;
    private readonly IActorRef? _keyedAccounts;
    private readonly Smr _smr;
    private bool _hasKeys;

    public BankNode(NodeOptions options)
        : base(options, static _ => ActorRefs.Nobody)
    {
        _smr = Smr.Get(System);
        _accounts = _smr.StartAggregates(NodeConfiguration.Region, Props.Create<Account>());
        if (System.Settings.Config.HasPath($"akka.smr.regions.{KeyedRegion}"))
            _keyedAccounts = _smr.StartAggregates(KeyedRegion, Props.Create<Account>());
    }

    private string Region => _hasKeys ? KeyedRegion : NodeConfiguration.Region;

    public override async Task<object> Answer(NodeRequest request)
    {
        if (request.Verb == Verb.Scan)
            return await Scan(retries: 0);
        if (request.Bank is not { } load)
            return await base.Answer(request);
        _hasKeys = load.HasKeys;
        return await new BankClients(load, this).Run();
    }

    public async Task<bool> Deposit(int account, int amount) =>
        await Ask(account, _hasKeys ? new SmrKeyedCommand(new Booking(amount), NewKey()) : new Booking(amount)) is not null;

    public async Task<bool> Transfer(int from, int to)
    {
        var transaction = _hasKeys ? _smr.Transaction().WithIdempotencyKey(Region, IdOf(from), NewKey()) : _smr.Transaction();
        return (await transaction.Execute(Region, IdOf(from), Withdrawal).Execute(Region, IdOf(to), Credit).Commit()).IsDone;
    }

    public async Task<long?> Balance(int account) => (await Ask(account, new GetFunds()))?.Amount;

    private static string NewKey() => Random.Shared.GetHexString(32);

    private static string IdOf(int account) => account.ToString(CultureInfo.InvariantCulture);

    private async Task<ScanSample> Scan(int retries)
    {
        var (watch, accounts, sum, live) = (Stopwatch.StartNew(), 0L, 0L, new List<long>());
        var stamp = await _smr.CurrentStamp(Region);
        if (!stamp.IsDone)
            throw new InvalidOperationException(stamp.Detail);
        try
        {
            await foreach (var account in _smr.ReadAllAt<Funds>(stamp.Value, Region, new GetFunds()))
            {
                sum += account.Value.Amount;
                if (accounts++ % AccountsPerSample != 0)
                    continue;
                watch.Stop();
                live.Add(MemorySample.Take().Live);
                watch.Start();
            }
        }
        catch (SmrRejectedException gone) when (gone.Reason == SmrRejection.StateGone && retries < MaxRetries)
        {
            return await Scan(retries + 1);
        }

        return new ScanSample(accounts, sum, watch.Elapsed, retries, live);
    }

    private async Task<Funds?> Ask(int account, object message)
    {
        try
        {
            return await (_hasKeys ? _keyedAccounts! : _accounts).Ask<Funds>(new ShardingEnvelope(IdOf(account), message));
        }
        catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException)
        {
            return null;
        }
    }
}
