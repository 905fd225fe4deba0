package io.fencewire.bus.message;

/** Any record that the roles of a node exchange on the event bus. */
public sealed interface BusRecord
    permits ServerCommand,
        ServerAnswer,
        RoleMessage,
        SiblingMessage,
        RoleQuestion,
        RoleAnswer,
        GossipCommand,
        ApplicationQuestion,
        Delivery,
        ReaderMessage,
        RefreshMessage,
        LanMessage,
        Announcement,
        DirectMessage,
        BridgeMessage,
        HistoryMessage,
        SyncMessage,
        StoreMessage,
        BlobMessage,
        FileMessage,
        HubDrainMessage,
        MemberMessage,
        DeviceMessage,
        TokenMessage,
        Undecodable {}
