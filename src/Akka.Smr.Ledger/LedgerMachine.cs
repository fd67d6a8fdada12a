using Akka.Actor;
using Akka.Smr.Ledger.Contracts;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Store;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Transactions;
using Akka.Smr.Ledger.Verification.Trees;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Ledger;

/// <summary>
/// The state machine of a ledger. <see cref="ReplicatedLedgers"/> starts it; name it yourself only to run it on another kind of group,
/// through an <see cref="ILedgerTransport"/>. It has no private key, and its commands run no code of the application.
/// </summary>
public class LedgerMachine : TableStateMachine
{
    private readonly ulong _process = LedgerProcess.Of(ActorBase.Context.System).Id;

    /// <summary>Creates a ledger whose member endorses no transactions. Only an actor system can call it.</summary>
    public LedgerMachine()
        : this(null)
    {
    }

    private protected LedgerMachine(LedgerContract? contract)
    {
        var api = new StateMachineApi(this);
        var (meta, counters, values) = (Table<string, byte[]>("meta"), Table<string, long>("counters"), Table<string, byte[]>("values"));
        var tree = new StoredTree(counters, Table<long, byte[]>("entries"), Table<long, byte[]>("hashes"));
        var policies = new StoredPolicies(meta, Table<long, byte[]>("policies"), tree, api);
        var published = new PublishedTrees(tree, Table<string, byte[]>("checkpoints"));
        var rounds = new SigningRounds(meta, tree, policies, published, Timers, Apply);
        var transactions = new TransactionValidator(
            rounds, policies, values, Table<string, byte[]>("value-hashes"), Table<byte[], long>("proposals"), counters);
        var sources = new FollowedSources(
            rounds, Table<string, byte[]>("sources"), Table<byte[], long>("events"), Table<(string, int, long), long>("event-times"));

        Command<AppendEntries>(command => rounds.IsOpen ? new EntryIndex { Index = rounds.Append(command.Entries) } : new NoOrigin());
        Command<AppendEvents>(sources.Append);
        Command<SubmitTransaction, LedgerPolicy?, (SignedTransaction Transaction, string? Violation)>(
            _ => policies.Latest, TransactionValidator.Check, (_, result) => transactions.Apply(result.Transaction, result.Violation));
        Command(rounds.Handler<Seal>((head, _) => rounds.Seal(head)));
        Command(rounds.Handler<CastVote>(rounds.Count));
        Command(rounds.Handler<SignCheckpoint>(rounds.Sign));
        Command(rounds.Handler<EndOrigin>(rounds.EndOrigin));
        Command(rounds.Handler<SetPolicy>(rounds.SetPolicy));
        Command(rounds.Handler<ApprovePolicy>(rounds.Approve));
        api.DeclareSuccession(succession => rounds.Handler<Succession>(rounds.Succeed)(succession));

        Query<GetHead>(_ => new Head(rounds.Head) { JsonFormat = (int)NewestFormat(), AllowsWitnesses = api.Has(Feature.LedgerWitnesses) });
        Query<GetCheckpoint>(published.Read);
        Query<ReadNodes>(query => MayAnswer(query.Process) ? published.Read(query) : new Missing());
        Query<ReadEntries>(query => MayAnswer(query.Process) ? published.Read(query) : new Missing());
        Query<GetPolicies>(_ => policies.Describe(rounds.Head));
        Query<GetPolicyChange>(policies.Read);
        Query<GetSourcePosition>(query => sources.PositionOf(query.Source));
        Query<FindEvent>(sources.Find);
        Query<GetValue>(query => MayAnswer(query.Process) ? transactions.Read(query) : UnlessOwn(query.Process));
        Query<CheckTree>(query => UnlessOwn(query.Process) ?? Check(tree, rounds.Head, query.Signed));
        Query<ReadGrowth>(query => UnlessOwn(query.Process) ?? ProveGrowth(tree, rounds.Head, query));
        Query<RunContract>(query => UnlessOwn(query.Process)
            ?? (contract is null ? Fail("It has no contract. Start the ledger there with the contract's type.")
                : Proposal.Parser.ParseFrom(query.Proposal).Origin != rounds.Head.Origin ? Fail("It has another origin.")
                : contract.Run(query.Proposal, policies.Latest!.Version, transactions.StateVersion, values, NewestFormat())));

        ContractFormat NewestFormat() => api.Has(Feature.StableContractJson) ? ContractFormat.Stable : ContractFormat.Plain;
    }

    private static CheckedTree Check(StoredTree tree, Head head, TreeHead? signed)
    {
        var size = head.Round?.Size ?? 0;
        var root = tree.HashOf(new LeafRange(0, size));
        var isIntact = tree.Extends(head.Agreed, size, root) && tree.Extends(signed, size, root);
        return new CheckedTree { Head = head, Root = isIntact ? ByteString.CopyFrom(root) : ByteString.Empty };
    }

    private static IMessage ProveGrowth(StoredTree tree, Head head, ReadGrowth query)
    {
        if (query.Origin != head.Origin || query.From < 0 || query.From > query.To || query.To > (head.Agreed?.Size ?? 0))
            return new Missing();
        var path = Merkle.ConsistencyPath(query.From, query.To);
        return new Chunk { Data = ByteString.CopyFrom([.. path.SelectMany(tree.HashOf)]), Count = path.Count };
    }

    private bool MayAnswer(ulong process) => process == 0 || process == _process;

    // A proxy passes a query to another replica while its own cannot answer. A key must vouch only for its own.
    private object? UnlessOwn(ulong process) => process == _process ? null : Fail("Its own replica does not answer queries.");
}

/// <summary>The state machine of a ledger whose member endorses transactions.</summary>
/// <typeparam name="TContract">The contract.</typeparam>
public sealed class LedgerMachine<TContract>() : LedgerMachine(new TContract())
    where TContract : LedgerContract, new();
