using Akka.Shared;
using KeyValue.Options;

namespace KeyValue.Hosting;

/// <summary>Fetches a backup of the store from a node that runs.</summary>
internal static class Backup
{
    /// <summary>Writes it into a file, and gives the exit code.</summary>
    public static async Task<int> Fetch(HostPort node, string file)
    {
        using var client = new HttpClient { Timeout = Timeout.InfiniteTimeSpan };
        try
        {
            var answer = await client.GetAsync(new Uri($"http://{node}/v1/backup"), HttpCompletionOption.ResponseHeadersRead).ConfigureAwait(false);
            if (!answer.IsSuccessStatusCode)
                throw new StorageException(ExitCode.DiskFault, $"{node} gives no backup: {await answer.Content.ReadAsStringAsync().ConfigureAwait(false)}");
            // An earlier backup of that name is replaced only by a complete one.
            var unfinished = $"{file}.part";
            var target = File.Create(unfinished);
            await using (target.ConfigureAwait(false))
            {
                await answer.Content.CopyToAsync(target).ConfigureAwait(false);
                DurableFiles.Flush(target);
            }

            DurableFiles.Replace(unfinished, file);
            DurableFiles.FlushFolder(Path.GetDirectoryName(Path.GetFullPath(file))!);
            return ExitCode.Left;
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or UnauthorizedAccessException)
        {
            throw new StorageException(ExitCode.DiskFault, $"No backup of {node} in {file}: {failure.Message}");
        }
    }
}
