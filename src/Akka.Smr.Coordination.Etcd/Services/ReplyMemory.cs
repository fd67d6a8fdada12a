namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>
/// Limits the memory of the large replies that a node is reading or sending. A reply waits for room before each page, oldest first.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Partial replies could fill the limit and wait for each other. So the oldest one continues regardless, unless complete replies fill the
/// limit. All replies together therefore have at most twice the limit, plus the largest one.
/// </remarks>
/// <param name="limit">The limit, in bytes.</param>
/// <param name="pageBytes">The room that a page needs until its size is known.</param>
/// <param name="sendTimeout">How long a reply that its client does not take may block others. Each MiB adds a second.</param>
internal sealed class ReplyMemory(long limit, int pageBytes, TimeSpan sendTimeout)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Account> _reading = [];
    private readonly HashSet<Account> _sending = [];
    private long _readingBytes;
    private long _sendingBytes;

    /// <summary>Opens the account of a reply.</summary>
    /// <param name="abort">Ends the call of a client that does not take the reply. It is never called after <see cref="Close"/>.</param>
    public Account Open(Action abort)
    {
        var account = new Account(abort);
        lock (_lock)
            _reading.AddLast(account.Node);
        return account;
    }

    /// <summary>Waits until there is room for a page.</summary>
    public async Task Reserve(Account account, CancellationToken cancellationToken)
    {
        var granted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            account.Waiter = granted;
            Grant();
        }

        while (!granted.Task.IsCompleted)
        {
            cancellationToken.ThrowIfCancellationRequested();
            AbortOverdue();
            await granted.Task.WaitAsync(sendTimeout, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Adds a page that was read, in place of its reservation if it has one.</summary>
    public void Add(Account account, long bytes)
    {
        lock (_lock)
        {
            (account.Bytes, _readingBytes) = (account.Bytes + bytes - account.Reserved, _readingBytes + bytes - account.Reserved);
            account.Reserved = 0;
            Grant();
        }
    }

    /// <summary>Marks a reply as complete. Its memory is in use until the client has taken it.</summary>
    public void StartSending(Account account)
    {
        lock (_lock)
        {
            _reading.Remove(account.Node);
            _sending.Add(account);
            (_readingBytes, _sendingBytes) = (_readingBytes - account.Bytes, _sendingBytes + account.Bytes);
            account.Deadline = Environment.TickCount64 + (long)sendTimeout.TotalMilliseconds + ((account.Bytes * 1000) >> 20);
            Grant();
        }
    }

    /// <summary>Releases the memory of a reply that was sent, or whose call has failed.</summary>
    public void Close(Account account)
    {
        lock (_lock)
        {
            if (_sending.Remove(account))
            {
                _sendingBytes -= account.Bytes;
            }
            else if (account.Node.List is not null)
            {
                _reading.Remove(account.Node);
                _readingBytes -= account.Bytes;
            }

            Grant();
        }
    }

    private void Grant()
    {
        for (var node = _reading.First; node is not null; node = node.Next)
        {
            if (node.Value is not { Waiter: { } waiter } account)
                continue;
            if (node == _reading.First ? _sendingBytes >= limit : _readingBytes + _sendingBytes + pageBytes > limit)
                return;
            (account.Waiter, account.Reserved, account.Bytes) = (null, account.Reserved + pageBytes, account.Bytes + pageBytes);
            _readingBytes += pageBytes;
            waiter.SetResult();
        }
    }

    private void AbortOverdue()
    {
        lock (_lock)
        {
            foreach (var account in _sending.Where(static one => one.Deadline <= Environment.TickCount64).ToList())
                account.Abort();
        }
    }

    /// <summary>The memory of one reply. Only <see cref="ReplyMemory"/> uses its members, under its lock.</summary>
    internal sealed class Account(Action abort)
    {
        public Action Abort => abort;

        public LinkedListNode<Account> Node => field ??= new(this);

        /// <summary>The size of the pages, including <see cref="Reserved"/>.</summary>
        public long Bytes { get; set; }

        public long Reserved { get; set; }

        public TaskCompletionSource? Waiter { get; set; }

        public long Deadline { get; set; }
    }
}
