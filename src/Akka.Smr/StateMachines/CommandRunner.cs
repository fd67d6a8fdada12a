using System.Text;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Runs the user's handlers. What they throw is an outcome; what <see cref="Command"/> itself throws means that this replica can't
/// go on.
/// </summary>
internal sealed class CommandRunner(
    MachineDefinition definition, ApplyContext context, Akka.Serialization.Serialization serialization, NonDeterministicFailure oneSided)
{
    private readonly CommandReader _reader = new(definition.Handlers, serialization, oneSided);

    // Sessions keep outcomes: a long text would be kept for each of them.
    private const int MostFailureCharacters = 1024;

    /// <summary>Whether the last command's handler threw half-way, so that the state is neither as before nor as after it.</summary>
    public bool IsSpoiled { get; private set; }

    /// <summary>Whether the last command was run to its end.</summary>
    public bool IsDone { get; private set; }

    /// <summary>The reply of the last command, if it is streamed. The outcome of that command then lacks its body.</summary>
    public UnbuiltReply? Unbuilt { get; set; }

    /// <summary>Timers, and calls to the outside.</summary>
    public ScheduledWork Agenda => definition.Agenda;

    /// <summary>Runs a command and makes the bytes of its reply, which are part of the replicated state.</summary>
    /// <param name="entry">Where it stands.</param>
    /// <param name="payload">Its bytes.</param>
    /// <param name="read">What the bytes say, if that was read already.</param>
    public Outcome Command(Entry entry, ReadOnlyMemory<byte> payload, object? read)
    {
        Forget();
        Agenda.Forget();
        if (HandlerOf(entry, payload, read, out var command, out var invalid) is not { } handler)
            return Said(ReplyKind.Invalid, entry.Id, invalid);

        context.EnterCommand(entry);
        Agenda.Enter(entry, UserPayload.FormOf(payload), serialization, entry.Kind.IsChecked ? _reader : null);
        try
        {
            var reply = handler.Run(command);
            if (reply is CommandFailure refused)
                return Said(ReplyKind.Failed, entry.Id, refused.Reason);

            var streamed = reply as IStreamedReply;
            var bytes = Encode(streamed?.Empty ?? reply, payload, limitDepth: entry.Kind.IsChecked);
            definition.Accept?.Invoke();
            Agenda.Accept();
            IsDone = true;
            Unbuilt = streamed is null ? null : new UnbuiltReply(bytes, streamed);
            return new Outcome(ReplyKind.Done, entry.Id, bytes);
        }
        catch (Exception thrown) when (!NonDeterministicFailure.InHandler(thrown))
        {
            IsSpoiled = definition.Accept is null;
            return Said(ReplyKind.Failed, entry.Id, SentenceOf(thrown));
        }
        finally
        {
            Agenda.Leave();
            context.Leave();
        }
    }

    /// <summary>The outcome of a command that belongs to another group; null for one that belongs here.</summary>
    public Outcome? Redirect(ReadOnlyMemory<byte> payload, EntryId at) =>
        definition.Redirect?.Invoke(payload) is { } reply ? new Outcome(ReplyKind.Done, at, Encode(reply, payload)) : null;

    /// <summary>Runs a command again that has succeeded before, to bring back the state that it made.</summary>
    public void Again(Entry entry, in DoneCommand done)
    {
        var payload = done.Body;
        var handler = _reader.Read(payload, isQuery: false, out var command, out var invalid) ?? throw new InvalidDataException(invalid);
        context.EnterCommand(entry);
        Agenda.EnterAgain(done.TimerAnswers);
        try
        {
            handler.Run(command);
        }
        finally
        {
            Agenda.Leave();
            context.Leave();
        }
    }

    /// <summary>Answers a query on the present state.</summary>
    public Outcome Query(ReadOnlyMemory<byte> payload, in Position position)
    {
        if (_reader.ReadFromClient(payload, isQuery: true, out var query, out var invalid) is not { } handler)
            return Said(ReplyKind.Invalid, position.At, invalid);

        context.EnterQuery(position);
        Agenda.EnterQuery();
        try
        {
            return handler.Run(query) switch
            {
                CommandFailure refused => Said(ReplyKind.Failed, position.At, refused.Reason),
                var reply => new Outcome(ReplyKind.Done, position.At, Encode(reply, payload)),
            };
        }
        catch (Exception thrown) when (!NonDeterministicFailure.InHandler(thrown))
        {
            return Said(ReplyKind.Failed, position.At, SentenceOf(thrown));
        }
        finally
        {
            Agenda.Leave();
            context.Leave();
        }
    }

    // An exception's message is the user's code as well, and may be null whatever its type says.
    private static string SentenceOf(Exception thrown) => (string?)thrown.Message ?? thrown.GetType().Name;

    /// <summary>The last entry was none of the user's.</summary>
    public void Forget() => (IsSpoiled, IsDone, Unbuilt) = (false, false, null);

    /// <summary>An outcome whose payload is a sentence.</summary>
    public static Outcome Said(ReplyKind kind, EntryId at, string sentence) =>
        new(kind, at, Encoding.UTF8.GetBytes(sentence.Length <= MostFailureCharacters ? sentence : sentence[..MostFailureCharacters]));

    /// <summary>
    /// What is not vetted is treated as it always was: no replica runs what it can't read or handle, and goes on. Logs hold such entries,
    /// and their outcome is part of the digest. What a timer runs, and what comes from outside, is as good as vetted.
    /// </summary>
    private Handler? HandlerOf(Entry entry, ReadOnlyMemory<byte> payload, object? read, out object command, out string invalid)
    {
        invalid = string.Empty;
        if (read is not null && definition.Handlers.Find(read.GetType()) is { IsQuery: false } known)
        {
            command = read;
            return known;
        }

        var mustBeRun = entry.Kind.IsVetted || entry.Kind.Unchecked == EntryKind.TimeDue || entry.Kind.Unchecked == EntryKind.EffectAnswer;
        return mustBeRun ? _reader.ReadVetted(payload, out command) : _reader.Read(payload, isQuery: false, out command, out invalid);
    }

    /// <summary>A reply has the form of its request: that is in the log, so all replicas make the same bytes, and whoever asked reads them.</summary>
    private byte[] Encode(object? reply, ReadOnlyMemory<byte> request, bool limitDepth = true) =>
        UserPayload.Encode(serialization, Finished(reply), PayloadUse.Reply, UserPayload.FormOf(request), limitDepth);

    private static object? Finished(object? reply) => reply is Task
        ? throw new InvalidOperationException("A handler returned a task. Handlers run to their end at once: what takes time belongs in the caller.")
        : reply;
}

/// <summary>A command that has succeeded, as it is run again after a rollback.</summary>
/// <param name="Body">Its bytes.</param>
/// <param name="TimerAnswers">What it was told about its timers; null for most.</param>
internal readonly record struct DoneCommand(ReadOnlyMemory<byte> Body, IReadOnlyList<bool>? TimerAnswers);
