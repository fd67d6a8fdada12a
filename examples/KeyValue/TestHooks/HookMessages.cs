using KeyValue.Store;

namespace KeyValue.TestHooks;

/// <summary>A command whose handler throws.</summary>
internal sealed record Throw(string Key) : IStoreMessage;

/// <summary>A command whose handler blocks for the given time.</summary>
internal sealed record Sleep(string Key, long Milliseconds) : IStoreMessage;

/// <summary>A command that kills the state machine's actor, once per process.</summary>
internal sealed record KillChild(string Key) : IStoreMessage;
