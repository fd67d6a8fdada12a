using Akka.Actor;
using Akka.Persistence;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Sqlite;

/// <summary>The reply to <see cref="FlushingPlugin.RequestFlush"/>.</summary>
internal sealed record FolderFlushed(Exception? Failure) : ILocalMessage;

/// <summary>Forwards requests to a journal or snapshot store on SQLite, and flushes the database's folder before each success.</summary>
/// <remarks>
/// Without a write-ahead log, SQLite commits by deleting its rollback journal, and does not flush that deletion. After a power cut the
/// journal can reappear and undo the commit. Reads are covered too, because they may return the last commit of a process that was killed.
/// The flush runs on the thread on which the plugin replies, so a slow disk does not block the replicas' threads.
/// </remarks>
/// <param name="plugin">The plugin's actor.</param>
/// <param name="provider">The actor system's provider.</param>
/// <param name="flush">Flushes the folder if necessary. Returns the failure, or null.</param>
internal sealed class FlushingPlugin(IActorRef plugin, IActorRefProvider provider, Func<Exception?> flush) : MinimalActorRef
{
    public override ActorPath Path => plugin.Path;

    public override IActorRefProvider Provider => provider;

    /// <summary>Makes the completed writes of events durable. Their replies come from a thread that a flush must not block.</summary>
    public void RequestFlush(IActorRef replyTo) => plugin.Tell(new Identify(null), new ReplyRef(this, replyTo));

    protected override void TellInternal(object message, IActorRef sender)
    {
        var request = message switch
        {
            ReplayMessages read => new ReplayMessages(
                read.FromSequenceNr, read.ToSequenceNr, read.Max, read.PersistenceId, new ReplyRef(this, read.PersistentActor)),
            DeleteMessagesTo delete =>
                new DeleteMessagesTo(delete.PersistenceId, delete.ToSequenceNr, new ReplyRef(this, delete.PersistentActor)),
            _ => message,
        };
        plugin.Tell(request, new ReplyRef(this, sender ?? provider.DeadLetters));
    }

    private object AfterFlush(object reply) => reply switch
    {
        ActorIdentity => new FolderFlushed(flush()),
        RecoverySuccess when flush() is { } failure => new ReplayMessagesFailure(failure),
        DeleteMessagesSuccess done when flush() is { } failure => new DeleteMessagesFailure(failure, done.ToSequenceNr),
        LoadSnapshotResult when flush() is { } failure => new LoadSnapshotFailed(failure),
        SaveSnapshotSuccess done when flush() is { } failure => new SaveSnapshotFailure(done.Metadata, failure),
        DeleteSnapshotSuccess done when flush() is { } failure => new DeleteSnapshotFailure(done.Metadata, failure),
        DeleteSnapshotsSuccess done when flush() is { } failure => new DeleteSnapshotsFailure(done.Criteria, failure),
        _ => reply,
    };

    private sealed class ReplyRef(FlushingPlugin owner, IActorRef target) : MinimalActorRef
    {
        public override ActorPath Path => target.Path;

        public override IActorRefProvider Provider => owner.Provider;

        protected override void TellInternal(object message, IActorRef sender) => target.Tell(owner.AfterFlush(message), sender);
    }
}
