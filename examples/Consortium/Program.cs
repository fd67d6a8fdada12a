using Akka.Smr.Byzantine;
using Akka.Smr.Ledger.Byzantine;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Retries;
using Consortium;

if (args is [var shared, var organisation, var conduct])
{
    await Node.Run(new Site(shared), organisation, isHonest: conduct == "honest");
    return;
}

var kept = Environment.GetEnvironmentVariable("DATA");
var site = new Site((kept is null ? Directory.CreateTempSubdirectory("consortium-") : Directory.CreateDirectory(kept)).FullName);
site.Create();
var nodes = Site.Organisations.ToDictionary(name => name, name => new Node(site, name, name == "west" ? "dishonest" : "honest"));
var (system, expected) = (Node.NewSystem(), Bank.Opening);
using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(4));
using ByzantineClient ann = Connect("bank", "ann"), bob = Connect("bank", "bob");
try
{
    Console.WriteLine("Starting four validators. west reports false balances and signs conflicting blocks.");
    var evidence = (await PayUntil(all => all.Any(one => one.Evidence.Count > 0))).SelectMany(one => one.Evidence).First().ToJson();
    Console.WriteLine($"The balances are right. Evidence: {ValidatorEvidence.Verify(evidence, site.GenesisOf("bank"))}");

    nodes["west"].Dispose();
    nodes["west"] = new Node(site, "west");
    var before = (await PayUntil(all => all.All(one => one.Problem is null)))[0].Height;
    nodes["north"].Dispose();
    for (var i = 0; i < 10; i++)
        await PayAndCheck();
    Console.WriteLine("west behaves again, and north is killed. The balances are right.");

    nodes["north"] = new Node(site, "north");
    var after = (await PayUntil(all => all[0].Height >= all[1].Height - 1))[0].Height;
    Console.WriteLine($"north has caught up from block {before} to {after}. The balances are right: ann has {expected}.");

    using var clerk = Connect("ledger", "ann");
    var verdict = await clerk.AsLedger().Submit(new Report("west", evidence), cancellationToken: deadline.Token);
    new LedgerVerifier(site.Policy).Verify(verdict.Entry.Span, verdict.Proof);
    Console.WriteLine("The evidence is in the ledger, in a transaction that three organisations have endorsed.");
}
finally
{
    foreach (var node in nodes.Values)
        node.Dispose();
    if (kept is null)
        Directory.Delete(site.Folder, recursive: true);
}

ByzantineClient Connect(string group, string name) =>
    new(system, site.GenesisOf(group), site.KeyOf(name)) { Timeout = TimeSpan.FromMinutes(1) };

async Task<IReadOnlyList<ValidatorStatus>> PayUntil(Predicate<IReadOnlyList<ValidatorStatus>> isReached)
{
    while (true)
    {
        var statuses = await ann.Status();
        await PayAndCheck();
        if (isReached(statuses))
            return statuses;
    }
}

async Task PayAndCheck()
{
    var amount = Random.Shared.Next(1, 100);
    var (payer, payee, change) = expected >= Bank.Opening ? (ann, "bob", -amount) : (bob, "ann", amount);
    (await payer.Execute<long>(new Pay(payee, amount), deadline.Token)).ValueOrThrow();
    expected += change;
    var balances = await Task.WhenAll(ann.Query<long>(new GetBalance("ann")), bob.Query<long>(new GetBalance("bob")));
    if (balances[0].ValueOrThrow() != expected || balances[1].ValueOrThrow() != (2 * Bank.Opening) - expected)
        throw new InvalidOperationException(
            $"ann should have {expected}, but the balances are {balances[0].Value} and {balances[1].Value}.");
}
