using Akka.Actor;
using Akka.Persistence;

namespace Akka.Smr;

/// <summary>The journal of Akka.Persistence.Sql.</summary>
internal static class SqlJournal
{
    /// <summary>Waits until the journal has created its tables. Its read journal allows only 5 s, too little on a busy machine.</summary>
    public static void AwaitStart(ActorSystem system) =>
        Akka.Persistence.Persistence.Instance.Apply(system).JournalFor("akka.persistence.journal.sql")
            .Ask<RecoverySuccess>(static replyTo => new ReplayMessages(1, 1, 1, "absent", replyTo), TimeSpan.FromMinutes(2), default)
            .GetAwaiter().GetResult();
}
