using Akka.Smr.Coordination.Clients;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Watches;

/// <summary>To the hub: a watch has come so far, and waits for what is next.</summary>
/// <param name="Watch">The watch.</param>
/// <param name="After">The revision up to which it knows everything.</param>
/// <param name="Page">Gets what is next, or how far the watch has come without anything.</param>
internal sealed record WaitForChanges(Watch Watch, long After, Promise<ChangePage> Page) : ILocalMessage;

/// <summary>To the hub: nobody watches there any more.</summary>
/// <param name="Watch">The watch.</param>
internal sealed record EndWatch(Watch Watch) : ILocalMessage;
