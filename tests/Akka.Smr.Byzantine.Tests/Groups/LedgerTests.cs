using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Byzantine;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Tests.Support;
using Akka.Smr.Ledger.Verification;
using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class LedgerTests
{
    private static readonly VerifyingKey[] Members = [.. Enumerable.Range(0, 4).Select(static i => MemberOn($"v{i}").PublicKey)];
    private static readonly LedgerPolicy Policy = LedgerPolicy.Create("example.com/test", quorum: 3, Members);

    [Fact]
    public void Transactions_are_endorsed_and_audited_while_one_member_lies_and_another_restarts() => Run(static group =>
    {
        group.Names.ForEach(name => Start(group, name));
        group.Network.Filter = (from, _, frame) =>
        {
            if (from == "v0" && frame.Answer is { } answer)
                answer.Body = new EndorseReply { Result = new ContractResult { Refusal = "A lie" } }.ToByteString();
            return from == "v0" ? group.Lie(from, frame) : frame;
        };
        var ledger = group.Client().AsLedger();
        var stale = group.Await(ledger.Endorse(new Add(100)));
        Assert.Equal(5, group.Await(ledger.Submit(new Add(5))).Reply<long>());
        Assert.False(group.Await(ledger.Submit(stale)).IsApplied);
        Assert.Contains("Negative", Assert.Throws<SmrCommandFailedException>(() => group.Await(ledger.Submit(new Add(-1)))).Message);

        Start(group, "v1");
        var verdict = group.Await(ReplicatedLedgers.Get(group.World["v2"].System).Client("counter").Submit(new Add(2)));
        new LedgerVerifier(Policy).Verify(verdict.Entry.Span, verdict.Proof);
        Assert.Equal(7, group.Await(ledger.Get<long>("total")));
        group.Await(new LedgerVerifier(Policy).Audit(ledger));

        group.RunFor(5);
        var height = group["v2"].Status.Height;
        group.RunFor(5);
        Assert.Equal(height, group["v2"].Status.Height);
    });

    [Fact]
    public void Witnessed_ledger_keeps_its_origin_and_public_reads_need_neither_blocks_nor_a_quorum() => Run(static group =>
    {
        var witness = new ModelWitness("x", Members);
        var (policy, ledger) = (LedgerPolicy.Parse($"{Policy}{witness.PolicyLine}"), group.Client().AsLedger());
        witness.IsDown = true;
        group.Names.ForEach(name => Start(group, name, policy, witness));
        group.RunFor(12);
        Assert.Contains("The witness x", ValidatorHostingExtensions.HealthOf(group["v0"]).Description);
        Assert.All(group.Await(group.Client().Status()), static status => Assert.Contains("The witness x", status.LedgerWarning));
        witness.IsDown = false;
        var first = group.Await(ledger.Append("a"u8.ToArray()));
        group.Names.ForEach(name => Start(group, name, policy, witness));
        var second = group.Await(ledger.Append("b"u8.ToArray()));
        new LedgerVerifier(policy).Verify("b"u8, second);
        Assert.Equal(first.Checkpoint.Origin, second.Checkpoint.Origin);

        group.RunFor(3);
        var height = group["v0"].Status.Height;
        var reader = ReplicatedLedgers.Get(group.World["v0"].System).Client("counter").Resources(localIndex: 0, default);
        Read();
        group.Names[1..].ForEach(name => group.World[name].Crash());
        group.RunFor(5);
        Read();
        Assert.Equal(height, group["v0"].Status.Height);

        // The replica replays its blocks, and must not answer from one of the earlier ones.
        var applied = group.StatusOf("v0").AppliedIndex;
        Start(group, "v0", policy, witness);
        var restarted = ReplicatedLedgers.Get(group.World["v0"].System).Client("counter");
        Assert.Equal((applied, Ledger.Clients.Recency.Unknown), group.Await(restarted.Copy.CatchUp()));
        reader = restarted.Resources(applied, default);
        Read();

        void Read() => Assert.Equal(
            [true, true, false, false],
            "checkpoint tile/entries/000.p/3 tile/0/000 policy/2".Split(' ').Select(path => group.Await(reader.Fetch(path)) is not null));
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Only_a_quorum_of_validators_ends_an_origin_whose_witness_is_lost() => Run(static group =>
    {
        var (lost, next, ledger) = (new ModelWitness("x", Members), new ModelWitness("y", Members), group.Client().AsLedger());
        var before = LedgerPolicy.Parse($"{Policy}{lost.PolicyLine}");
        var after = LedgerPolicy.Parse($"{LedgerPolicy.Create(Policy.Origin, quorum: 3, Members, version: 2)}{next.PolicyLine}");
        group.Names.ForEach(name => Start(group, name, before, lost));
        group.RunFor(5);
        var kept = group.Await(ledger.Append("kept"u8.ToArray())).Checkpoint;

        // The change becomes an entry, but only the lost witness could cosign it.
        group.Names.ForEach(name => Start(group, name, after, next));
        group.RunFor(40);
        var unproven = Assert.Throws<LedgerProofException>(() => group.Await(ledger.Append("unproven"u8.ToArray())));
        Assert.Contains("do not agree", group.Execute(new SetPolicy { Policy = $"{after}", OriginToEnd = kept.Origin }).Detail);
        group.Names[..2].ForEach(name => Start(group, name, after, next, kept.Origin));
        group.RunFor(10);
        Assert.Equal(kept.Origin, group.Await(ledger.Status()).Origin);

        group.Names[2..].ForEach(name => Start(group, name, after, next, kept.Origin));
        group.RunFor(20);
        var (entry, proof) = group.Await(ledger.Prove(unproven.Index));
        var verifier = new LedgerVerifier(after, kept);
        verifier.Verify(entry, proof);
        Assert.Equal(2, group.Await(verifier.Audit(ledger)).Origins);
        var refused = Assert.Throws<LedgerVerificationException>(() => group.Await(new LedgerVerifier(before, kept).Advance(ledger)));
        Assert.Equal(LedgerFailure.Untrusted, refused.Failure);
        Assert.All(group.Await(group.Client().Status()), static status => Assert.Null(status.LedgerWarning));
    });

    [Fact]
    [Trait("Category", "Quick")]
    public void Faulty_member_can_neither_choose_the_first_policy_nor_vote_as_another() => Run(static group =>
    {
        group.Network.Filter = static (from, _, frame) => from is "m1" or "m2" or "m3" ? null : frame;
        Start(group, "v0", LedgerPolicy.Create(Policy.Origin, quorum: 1, Members[..1]));
        group.Names[1..].ForEach(name => Start(group, name));
        group.RunFor(4);
        Assert.True(group["v1"].Status.Height > 2, "The faulty member must have proposed its policy.");
        group.Network.Filter = static (_, _, frame) => frame;
        new LedgerVerifier(Policy).Verify("a"u8, group.Await(group.Client().AsLedger().Append("a"u8.ToArray())));

        var vote = new Vote { Key = "m0", Member = "m1" }.ToByteString();
        var signature = ByteString.CopyFrom(MemberOn("v0").Sign(Ledger.Protos.Statements.OfVote(vote)));
        Assert.Contains("only under its own name", group.Execute(new CastVote { Vote = vote, Signature = signature }).Detail);
    });

    [Fact]
    public async Task Hosted_member_needs_a_listed_client_key_and_registers_its_ledger()
    {
        await using var group = new LoopbackGroup();
        var settings = new LedgerSettings(Policy, [MemberOn("v0")]);
        var refusal = await Assert.ThrowsAsync<ConfigurationException>(() =>
            ByzantineLedger.Start<LedgerMachine>(group.NewSystem(), group.Options(0), settings, MemberOn("v0")));
        Assert.Contains("lack its key m0", refusal.Message);

        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLogging().AddAkka("hosted", akka => akka.WithLedgerValidator<LedgerMachine<Sums>>(
            settings, Parties.Key("ann"),
            options => (options.Genesis, options.DataFolder, options.Listen) = (group.Genesis, group.Folder(0), group.Options(0).Listen)));
        using var host = builder.Build();
        await host.StartAsync();
        Assert.Equal("counter", ReplicatedLedgers.Get(host.Services.GetRequiredService<ActorSystem>()).Client("counter").Name);
        await host.StopAsync();
    }

    private static SigningKey MemberOn(string validator) => Parties.Key($"m{validator[1..]}");

    private static void Run(Action<VirtualGroup> script) => SimulatedWorld.Run(1, world =>
        script(new VirtualGroup(world, Parties.Roster() with { Clients = [Parties.Key("ann").PublicKey, .. Members] })
        {
            Machine = static _ => Props.Create<LedgerMachine<Sums>>(),
        }));

    private static void Start(
        VirtualGroup group, string name, LedgerPolicy? policy = null, ModelWitness? witness = null, string? originToEnd = null)
    {
        var key = MemberOn(name);
        LedgerApplication application = null!;
        group.Prepare = (system, setup) =>
        {
            ReplicatedLedgers.Get(system);
            application = new(new LedgerSettings(policy ?? Policy, [key])
            {
                WitnessHttp = ModelWitness.Connect(system, witness is null ? [] : [witness]),
                OriginToEnd = originToEnd,
            });
            return setup with { Application = application };
        };
        group.Restart(name);
        group.RunFor(0.1);
        application.Start(group[name], new(group.World[name].System, group.Genesis, key, group.Network.Attach(key.PublicKey)));
    }

    private sealed class Sums : LedgerContract
    {
        public Sums() => Transaction<Add>(static (world, add) =>
        {
            world.Put("total", add.Amount < 0 ? throw new InvalidOperationException("Negative") : world.Get<long>("total") + add.Amount);
            return world.Get<long>("total");
        });
    }
}
