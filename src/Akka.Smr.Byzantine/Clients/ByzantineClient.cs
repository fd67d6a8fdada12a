using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Clients;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Clients;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Runtime.Timers;
using Google.Protobuf;

namespace Akka.Smr.Byzantine;

/// <summary>
/// A thread-safe client that trusts no single validator. It signs each request, sends it to all validators, and accepts f + 1 equal signed
/// replies. Concurrent requests may run in any order. Up to 256 clients can share a key.
/// </summary>
public sealed class ByzantineClient : IDisposable
{
    private readonly CancellationTokenSource _disposed = new();
    private readonly ActorSystem _system;
    private readonly Genesis _genesis;
    private readonly IActorRef _actor;

    /// <summary>Creates a client, which connects in the background.</summary>
    /// <param name="system">Supplies the serializers. It needs neither remoting nor storage.</param>
    /// <param name="genesis">The group.</param>
    /// <param name="key">A key that the roster lists as a client, or as an operator for <see cref="Amend"/>.</param>
    public ByzantineClient(ActorSystem system, Genesis genesis, SigningKey key)
        : this(system, genesis, key, new GrpcNetwork(key, genesis.Signatures))
    {
    }

    internal ByzantineClient(ActorSystem system, Genesis genesis, SigningKey key, INetwork network)
    {
        (_system, _genesis, Name) = (system, genesis, key.Name);
        _actor = ((ExtendedActorSystem)system).SystemActorOf(Props.Create<ClientActor>(genesis, key, network));
        system.RegisterOnTermination(_disposed.Cancel);
    }

    /// <summary>
    /// How long a request is retried: ten seconds by default, and at most two minutes. A command with an unknown outcome can still run
    /// until a minute after that.
    /// </summary>
    public TimeSpan Timeout
    {
        get;
        init => field = value > TimeSpan.Zero && value <= TimeSpan.FromMinutes(2)
            ? value
            : throw new ArgumentOutOfRangeException(nameof(value), value, "The timeout must be positive, and at most two minutes.");
    } = TimeSpan.FromSeconds(10);

    /// <summary>The name of the client's key.</summary>
    internal string Name { get; }

    internal string Group => _genesis.Name;

    internal ActorSystem System => _system;

    private TaskCreationOptions Continuations =>
        _system.Scheduler is ISimulatedScheduler ? TaskCreationOptions.None : TaskCreationOptions.RunContinuationsAsynchronously;

    /// <summary>Runs a command at most once, and exactly once if the result is done. Cancellation only ends the wait.</summary>
    public Task<SmrResult<T>> Execute<T>(object command, CancellationToken cancellationToken = default) =>
        Call<T>(Wire.RequestKind.Command, command, mustRun: null, cancellationToken);

    /// <summary>Runs a linearizable query. It is ordered in a block, so it costs as much as a command.</summary>
    public Task<SmrResult<T>> Query<T>(object query, CancellationToken cancellationToken = default) =>
        Call<T>(Wire.RequestKind.Query, query, mustRun: null, cancellationToken);

    /// <summary>
    /// Puts the last amendment of a genesis into effect. Repeating the call is safe. If it changes the validators, a quorum of the new set
    /// must first answer within the timeout. Otherwise it is rejected as <see cref="SmrRejection.InvalidChange"/>.
    /// </summary>
    /// <exception cref="ArgumentException">The genesis is another group's, has no amendment, or lacks signatures.</exception>
    public Task<SmrResult<object?>> Amend(Genesis amended, CancellationToken cancellationToken = default)
    {
        var next = LastAmendmentOf(amended);
        var keepsValidators = next.Roster.Validators.SequenceEqual(amended.Memberships[^2].Roster.Validators);
        return Call<object?>(Wire.RequestKind.Amendment, next.Signed, keepsValidators ? null : next, cancellationToken);
    }

    /// <summary>
    /// Like <see cref="Amend"/>, without asking the new validators. The group stops until a quorum of them runs, and no amendment can undo
    /// that.
    /// </summary>
    /// <exception cref="ArgumentException">The genesis is another group's, has no amendment, or lacks signatures.</exception>
    public Task<SmrResult<object?>> ForceAmend(Genesis amended, CancellationToken cancellationToken = default) =>
        Call<object?>(Wire.RequestKind.Amendment, LastAmendmentOf(amended).Signed, mustRun: null, cancellationToken);

    /// <summary>Asks every validator for its status. One that does not answer within the timeout has only a problem.</summary>
    public Task<IReadOnlyList<ValidatorStatus>> Status()
    {
        var completion = new TaskCompletionSource<IReadOnlyList<ValidatorStatus>>(Continuations);
        _actor.Tell(new StatusSurvey(_genesis.Signatures, completion, _system.Scheduler.MonotonicClock + Timeout), ActorRefs.NoSender);
        return completion.Task.WaitAsync(_disposed.Token);
    }

    /// <summary>Closes the connections. Pending requests end with an unknown outcome.</summary>
    public void Dispose()
    {
        _disposed.Cancel();
        _actor.Tell(PoisonPill.Instance, ActorRefs.NoSender);
    }

    /// <summary>Makes a <see cref="DirectCall"/>, which has no timeout of its own.</summary>
    internal async Task<ByteString> Ask(string validator, ByteString request, CancellationToken cancellation)
    {
        var answer = new TaskCompletionSource<ByteString>(Continuations);
        _actor.Tell(new DirectCall(validator, request, answer), ActorRefs.NoSender);
        try
        {
            return await answer.Task.WaitAsync(cancellation).ConfigureAwait(false);
        }
        finally
        {
            answer.TrySetCanceled(cancellation);
        }
    }

    private static string? RefusalOf(object message) => message switch
    {
        SmrKeyedCommand or SmrKeyLookup or SmrCommand =>
            "Validators have no idempotency keys or named sessions, which all clients would share. The client retries safely until its "
            + "timeout. To retry after that, put an id in the command, and check it with Apply.Caller in the handler.",
        SmrQuery or SmrBoundedQuery => "This client's queries are always linearizable. Send the query itself, or use Validator.Replica.",
        _ => null,
    };

    private Membership LastAmendmentOf(Genesis amended)
    {
        var problem = amended.Hash != _genesis.Hash ? "belongs to another group"
            : amended.MissingSignatures > 0 ? $"needs the signatures of {amended.MissingSignatures} more operators"
            : amended.Memberships.Count == 1 ? "has no amendment"
            : null;
        return problem is null ? amended.Memberships[^1] : throw new ArgumentException($"The genesis {problem}.", nameof(amended));
    }

    private Task<SmrResult<T>> Call<T>(Wire.RequestKind kind, object message, Membership? mustRun, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(message);
        ObjectDisposedException.ThrowIf(_disposed.IsCancellationRequested, this);
        var completion = new TaskRequestCompletion<T>(Continuations);
        completion.StopWaitingWith(cancellation, _disposed.Token);
        var (call, deadline) = (new ClientActor.Call(kind, message, Timeout, completion), _system.Scheduler.MonotonicClock + Timeout);
        if (RefusalOf(message) is { } refusal)
            completion.Answer(Results.Rejected(SmrRejection.NotHandled, refusal));
        else if (!cancellation.IsCancellationRequested)
            _actor.Tell(mustRun is null ? call : new AmendmentCheck(mustRun, call, deadline), ActorRefs.NoSender);
        return completion.Result;
    }
}
