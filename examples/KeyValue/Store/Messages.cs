namespace KeyValue.Store;

/// <summary>Marks the types that the store's serializer handles: commands, queries, replies and snapshot pieces.</summary>
internal interface IStoreMessage;

/// <summary>Sets a key to a value.</summary>
internal sealed record Put(string Key, string Value) : IStoreMessage;

/// <summary>Sets a key to a value that expires after a given time.</summary>
internal sealed record PutFor(string Key, string Value, long Milliseconds) : IStoreMessage;

/// <summary>Removes an expired key. A timer issues this command; clients never send it.</summary>
internal sealed record Expire(string Key) : IStoreMessage;

/// <summary>Removes a key.</summary>
internal sealed record Delete(string Key) : IStoreMessage;

/// <summary>Appends to a value. An absent key counts as empty. The reply is the new value.</summary>
internal sealed record Append(string Key, string Value) : IStoreMessage;

/// <summary>Adds to a number. An absent key counts as zero. The reply is the new value.</summary>
internal sealed record Increment(string Key, long By) : IStoreMessage;

/// <summary>Sets a key to a value if it has the expected value, where null means absent. The reply is <see cref="Swapped"/>.</summary>
internal sealed record CompareAndSet(string Key, string? Expected, string Value) : IStoreMessage;

/// <summary>Reads a key as a command. This costs a log write, and gives the read a position in the order of the writes.</summary>
internal sealed record Fetch(string Key) : IStoreMessage;

/// <summary>Reads a key as a query, without a log entry.</summary>
internal sealed record Get(string Key) : IStoreMessage;

/// <summary>A reply with a value, or with null.</summary>
internal sealed record Text(string? Value) : IStoreMessage;

/// <summary>The reply to <see cref="CompareAndSet"/>.</summary>
internal sealed record Swapped(bool Done) : IStoreMessage;

/// <summary>A piece of a snapshot, which holds some of the entries.</summary>
internal sealed record Piece(IReadOnlyList<KeyValuePair<string, string>> Entries) : IStoreMessage;
