namespace Akka.Smr.Model.Settings;

/// <summary>
/// What the large bounds of a group are where its settings leave them to the node. They follow the memory that .NET may use, which in a
/// container is less than the machine has, so that a small node is never filled by its log. Members may differ in them.
/// </summary>
/// <param name="AvailableBytes">What .NET may use in this process.</param>
internal readonly record struct MemoryDefaults(long AvailableBytes)
{
    private const long MostLogBytes = 256L << 20;
    private const long MostPartBytes = MostLogBytes / 4;
    private const long LeastBytes = 1L << 20;

    /// <summary>This process's.</summary>
    public static MemoryDefaults Here { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The log: an eighth.</summary>
    public long LogBytes => Math.Clamp(AvailableBytes / 8, LeastBytes, MostLogBytes);

    /// <summary>What is a part of the log, or waits to become one: a quarter of that.</summary>
    public long PartBytes => Math.Clamp(AvailableBytes / 32, LeastBytes, MostPartBytes);

    /// <summary>What is wrong with the bounds of a group in this memory, or null.</summary>
    public string? ComplaintAbout(GroupSettings settings)
    {
        var most = settings.Raft.MaxLogBytes + settings.MaxPendingBytes + settings.Sessions.MaxReplyBytes;
        return most <= AvailableBytes / 2
            ? null
            : $"akka.smr.groups.{settings.Name}: raft.max-log-bytes = {settings.Raft.MaxLogBytes}, max-pending-bytes = {settings.MaxPendingBytes} and sessions.max-reply-bytes = {settings.Sessions.MaxReplyBytes} (the same on all members) may take {most} bytes together, beside the state itself, and .NET may use {AvailableBytes} in this process. Give it more memory, or lower them.";
    }
}
