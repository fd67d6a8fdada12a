using Akka.Smr.Coordination.Clients;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Watches;

/// <summary>Asks the watch hub for the next changes of a watch.</summary>
/// <param name="Watch">The watch.</param>
/// <param name="After">The revision up to which the watch has received all changes.</param>
/// <param name="Page">Completed with the next changes, or with the watch's progress if there are none.</param>
internal sealed record WaitForChanges(Watch Watch, long After, Promise<ChangePage> Page) : ILocalMessage;

/// <summary>Tells the watch hub that a watch has ended.</summary>
/// <param name="Watch">The watch.</param>
internal sealed record EndWatch(Watch Watch) : ILocalMessage;
