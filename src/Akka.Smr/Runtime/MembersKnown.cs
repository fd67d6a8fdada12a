namespace Akka.Smr.Runtime;

/// <summary>To a proxy: member addresses that are more recent than the list that the proxy was created with.</summary>
internal sealed record MembersKnown(IReadOnlyList<string> Addresses) : ILocalMessage;
