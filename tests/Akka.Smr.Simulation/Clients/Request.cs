using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Simulation.Linearizability;

namespace Akka.Smr.Simulation.Clients;

/// <summary>How an operation is submitted.</summary>
internal enum RequestMode : byte
{
    /// <summary>Through the log, in a session. Retried until it is answered.</summary>
    Session,

    /// <summary>Through the log, without a session. Not retried once the outcome is in doubt.</summary>
    NoSession,

    /// <summary>A linearizable read by read index, on any node.</summary>
    Read,

    /// <summary>A linearizable read on any node, by lease if there is one.</summary>
    LeaseRead,

    /// <summary>The opening of the client's session.</summary>
    Open,
}

/// <summary>One attempt of a request. Its payload is fixed when it is sent.</summary>
internal sealed record Attempt(Request Request, int Number, ReadOnlyMemory<byte> Payload);

/// <summary>A client's request, across all its attempts.</summary>
internal sealed class Request
{
    /// <summary>The number of the client.</summary>
    public required int Client { get; init; }

    /// <summary>The operation. For a request that opens a session, only its id matters.</summary>
    public required Operation Operation { get; init; }

    /// <summary>How the request is submitted.</summary>
    public required RequestMode Mode { get; init; }

    /// <summary>The time at which the client stops retrying.</summary>
    public long GivesUpAt { get; set; }

    /// <summary>The session; zero outside of one, and in one that has a name.</summary>
    public long Session { get; set; }

    /// <summary>The name of the session, where the client has chosen one.</summary>
    public ReadOnlyMemory<byte> Name { get; set; }

    /// <summary>The number within the session.</summary>
    public long Sequence { get; set; }

    /// <summary>The number of attempts so far.</summary>
    public int Attempt { get; set; }

    /// <summary>True once the client knows the outcome or has given up.</summary>
    public bool IsFinished { get; set; }

    /// <summary>Whether an attempt may have been admitted without the client knowing.</summary>
    public bool IsDoubtful { get; set; }

    /// <summary>The kind of its entry, where it goes through the log.</summary>
    public EntryKind EntryKind => Mode switch
    {
        RequestMode.Session => EntryKind.SessionCommand,
        RequestMode.NoSession => EntryKind.Command,
        RequestMode.Open => EntryKind.OpenSession,
        _ => throw new InvalidOperationException($"{Mode} does not go through the log."),
    };

    /// <summary>Whether it is a read that does not go through the log.</summary>
    public bool IsRead => Mode is RequestMode.Read or RequestMode.LeaseRead;

    /// <summary>Encodes the log payload. The client has all replies up to <paramref name="lowWater"/>.</summary>
    public ReadOnlyMemory<byte> Encode(long lowWater)
    {
        if (Mode == RequestMode.Open || IsRead)
            return default;
        var body = new byte[Command.Bytes];
        new Command(Operation.Kind, Operation.Key, Operation.Argument, Operation.Expected, Operation.Id).Write(body);
        return Mode == RequestMode.NoSession ? body : new SessionCommand(Session, Name, Sequence, lowWater, body).Encode();
    }
}
