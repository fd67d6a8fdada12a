namespace Akka.Smr.Storage.Feeds;

/// <summary>Runs asynchronous jobs in order. A job calls its argument when it ends, with the reason of a failure or with null.</summary>
/// <param name="failed">Called when a job fails. Work then pauses until <see cref="Resume"/>.</param>
internal sealed class SerialJobs(Action<string> failed)
{
    private readonly Queue<Action<Action<string?>>> _jobs = [];
    private bool _isBusy;
    private bool _isPaused;
    private bool _isLooping;

    public void Enqueue(Action<Action<string?>> job)
    {
        _jobs.Enqueue(job);
        Next();
    }

    /// <summary>Retries the failed job.</summary>
    public void Resume()
    {
        _isPaused = false;
        Next();
    }

    /// <summary>Runs the jobs one at a time. Many complete synchronously, so this uses a loop to avoid deep recursion.</summary>
    private void Next()
    {
        if (_isLooping)
            return;
        _isLooping = true;
        while (!_isBusy && !_isPaused && _jobs.TryPeek(out var job))
        {
            _isBusy = true;
            job(End);
        }

        _isLooping = false;

        void End(string? failure)
        {
            _isBusy = false;
            if (failure is null)
            {
                _jobs.Dequeue();
            }
            else
            {
                _isPaused = true;
                failed(failure);
            }

            Next();
        }
    }
}
