using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Tests.Support;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Product.Simulation.Workloads.Ledgers;

/// <summary>
/// Appends entries, submits transactions and audits. All servers and their clones share one key, which suffices to sign, so that only the
/// choice of origins or the witness keeps two histories from being published. Release 2 rotates the key, and adds the witness if the
/// ledger began without it.
/// </summary>
internal sealed class LedgerWorkload(IRun run) : IWorkload
{
    private const string Name = "ledger";

    private static readonly SigningKey[] Keys =
        [.. "ab".Select(static name => SigningKey.FromSeed($"{name}", SHA256.HashData([(byte)name])))];

    private readonly ModelWitness _witness = new("witness", [.. Keys.Select(static key => key.PublicKey)]);
    private readonly SeededRandom _random = run.World.RandomOf(Name);
    private readonly Dictionary<(string Origin, long Index), string> _signed = [];
    private readonly List<(LedgerProof Proof, TimeSpan SentAt, TimeSpan ProvenAt)> _proofs = [];
    private readonly HashSet<string> _rejected = [];
    private int _lastNumber;
    private bool _hasRotated;

    public IReadOnlyList<Part> Parts { get; } = [new(Name)];

    public long Acknowledged => _proofs.Count;

    private LedgerPolicy[] Policies { get; set; } = [];

    // A fork can undo the rotation.
    private LedgerPolicy EitherPolicy => field ??= LedgerPolicy.Parse($"{Policies[0]}after {long.MaxValue}\n{Policies[1]}");

    public string Settings(Host host) => $"akka.smr.groups.{Name}.compute-threads = {run.Choose("compute threads of the ledger", 0, 2)}";

    public void Start(Host host)
    {
        _hasRotated |= host.Release >= 2;
        if (Policies.Length == 0)
            SetUp();
        var settings = new LedgerSettings(Policies[host.Release / 2], Keys) { WitnessHttp = ModelWitness.Connect(host.System, _witness) };
        ReplicatedLedgers.Get(host.System).Start<Counting>(Name, settings);
    }

    public void Tick()
    {
        if (_random.Chance(0.6) && run.Pick(_random) is { } host)
            _ = Attempt(_random.Pick<Func<Host, Task>>([Append, Append, Submit, Audit])(host));
    }

    public Task<bool> Probe(Host host) => Attempt(Append(host));

    public void Verify()
    {
        var host = run.Hosts.First(one => one is { IsClient: true, IsRunning: true } && one.Site == run.Primary);

        // Transactions that are still being endorsed would change the count.
        run.World.RunFor(TimeSpan.FromSeconds(5));
        run.World.RunUntil(CheckHistory(host), TimeSpan.FromMinutes(2));
        KeepAppending();
    }

    private static LedgerClient ClientOn(Host host) => ReplicatedLedgers.Get(host.System).Client(Name);

    private void SetUp()
    {
        var first = run.Choose("first version of the ledger with a witness", 1, 1, 1, 2);
        Policies = [PolicyOf(1), PolicyOf(2)];

        // The witness has stored the checkpoint although the member sees a failure.
        _witness.Alter = response =>
        {
            run.Count($"ledger witness answers {response.Status}");
            return _random.Chance(0.05) ? (502, "") : response;
        };

        LedgerPolicy PolicyOf(int version) => LedgerPolicy.Parse(
            $"{LedgerPolicy.Create(Name, 1, [Keys[version - 1].PublicKey], version)}{(version >= first ? _witness.PolicyLine : "")}");
    }

    // Volumes are rolled back only after the final checks, when the clients are otherwise idle.
    private void KeepAppending() => run.World.After(TimeSpan.FromSeconds(0.5), "ledger append", () =>
    {
        if (run.Pick(_random) is { } host)
            _ = Attempt(Append(host));
        KeepAppending();
    });

    private async Task<bool> Attempt(Task operation)
    {
        try
        {
            await operation;
            return true;
        }
        catch (Exception failure) when (failure is AkkaException or LedgerProofException || IsMissingData(failure))
        {
            run.Count($"ledger {failure.GetType().Name}");
        }
        catch (LedgerVerificationException failure) when (failure.Failure == LedgerFailure.Untrusted && _hasRotated)
        {
            run.Count("ledger audited before its new key has signed");
        }
        catch (Exception failure)
        {
            run.Fail("ledger verification", failure.ToString());
        }

        return false;

        // A standby may not have copied a checkpoint yet, and a fork can happen during an audit.
        static bool IsMissingData(Exception failure) => failure is LedgerVerificationException { Failure: LedgerFailure.Mismatch }
            && failure.Message.StartsWith("The source", StringComparison.Ordinal);
    }

    private async Task Append(Host host)
    {
        var (entry, sentAt) = (Encoding.UTF8.GetBytes($"entry {++_lastNumber}"), run.World.Now);
        try
        {
            Record(entry, await ClientOn(host).Append(entry), sentAt);
        }
        catch (SmrRejectedException)
        {
            _rejected.Add(Convert.ToBase64String(entry));
            throw;
        }
    }

    private async Task Submit(Host host)
    {
        var (client, sentAt) = (ClientOn(host), run.World.Now);
        var endorsed = await Task.WhenAll(client.Endorse(new Increment()), client.Endorse(new Increment()));
        foreach (var verdict in await Task.WhenAll(client.Submit(endorsed[0]), client.Submit(_random.Pick(endorsed))))
        {
            run.Count(verdict.IsApplied ? "ledger transaction applied" : "ledger conflict");
            Record(verdict.Entry.ToArray(), verdict.Proof, sentAt);
        }
    }

    private async Task<(LedgerAuditReport Report, List<string> Entries)> Audit(Host host)
    {
        List<string> entries = [];
        var policy = (await ClientOn(host).Status()).Policy ?? Policies[0];
        var report = await new LedgerVerifier(policy).Audit(ClientOn(host), (_, one) => entries.Add(Convert.ToBase64String(one.Span)));
        foreach (var (index, entry) in entries.Index())
            OnSigned(report.Checkpoint.Origin, index, entry);
        return (report, entries);
    }

    private void Record(byte[] entry, LedgerProof proof, TimeSpan sentAt)
    {
        new LedgerVerifier(EitherPolicy).Verify(entry, proof);
        OnSigned(proof.Checkpoint.Origin, proof.Index, Convert.ToBase64String(entry));
        _proofs.Add((proof, sentAt, run.World.Now));
    }

    private void OnSigned(string origin, long index, string entry)
    {
        if (!_signed.TryAdd((origin, index), entry) && _signed[(origin, index)] != entry)
            run.Fail("ledger has forked", $"Two different entries {index} are signed under {origin}.");
    }

    private async Task CheckHistory(Host host)
    {
        await ClientOn(host).Checkpoint();
        var (report, entries) = await Audit(host);
        if (entries.Distinct().Count() != entries.Count || _rejected.Overlaps(entries))
            run.Fail("ledger has an extra entry", "An entry was appended twice, or although it was rejected.");
        if (await ClientOn(host).Get<long>(Name) is var count && count != report.AppliedTransactions)
            run.Fail("ledger has a wrong state", $"{report.AppliedTransactions} transactions were applied, but the count is {count}.");
        if (Policies[0].WitnessQuorum > 0 && report.Origins > 1 && run.Forks.Count == 0)
            run.Fail("ledger has changed its origin", $"It has a witness and no fork, but {report.Origins} origins.");
        foreach (var (proof, sentAt, provenAt) in _proofs)
        {
            if (entries.ElementAtOrDefault((int)proof.Index) == _signed[(proof.Checkpoint.Origin, proof.Index)])
                continue;
            run.Count("ledger entry lost in a fork");
            if (proof.Checkpoint.Origin == report.Checkpoint.Origin
                || !run.Forks.Any(fork => sentAt <= fork.EndedAt && (provenAt >= fork.KeptBefore || fork.Damaged.Contains(Name))))
                run.Fail("ledger has lost an entry", $"Entry {proof.Index} of {proof.Checkpoint.Origin} was proven at {provenAt}.");
        }
    }

    private sealed record Increment;

    private sealed class Counting : LedgerContract
    {
        public Counting() => Transaction<Increment>(static (world, _) => world.Put(Name, world.Get<long>(Name) + 1));
    }
}
