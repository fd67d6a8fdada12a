using Akka.Actor;

namespace Akka.Smr.Aggregates.Tests.Manual;

public static class ShopBackups
{
    public static Task<long> BackUpGroup(ActorSystem system, string file) => Smr.Get(system).Client("accounts").Backup(file);

    public static async Task<BackupInfo> BackUpRegion(ActorSystem system, string file, IProgress<BackupProgress>? progress)
    {
        await Smr.Get(system).Region("orders").Backup(file, new BackupOptions { Progress = progress });
        return SmrBackups.Verify(file);
    }
}
